// The exports of @lisping/wire: the codec of control messages, and valibot schemas for the values
// that hosts read from requests, files and task processes.
export {
  decodeMessage,
  encodedSize,
  encodeMessage,
  PROTOCOL_VERSION,
  type Route,
} from './codec.ts';
export {
  attemptIdSchema,
  countersSchema,
  errorCodeSchema,
  jobIdSchema,
  natural,
  nodeIdSchema,
  taskErrorSchema,
} from './values.ts';
