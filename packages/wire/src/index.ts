// The exports of @lisping/wire.
export {};
