// The exports of @lisping/cluster.
export {};
