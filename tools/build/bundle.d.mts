export function writeBundle(): Promise<void>;
