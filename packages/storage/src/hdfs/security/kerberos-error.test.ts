import { expect, test } from 'vitest';
import { noTokenError } from './kerberos-error.ts';

const url = new URL('http://nn:9870');
const TOKEN_FILE = { HADOOP_TOKEN_FILE_LOCATION: '/container_tokens' };

test.each([
  ['No Kerberos credentials available', TOKEN_FILE, /cannot log in with the token file/],
  ['No Kerberos credentials available', {}, /you have no ticket$/],
  ['Ticket expired', TOKEN_FILE, /your ticket has expired$/],
])('explains "%s" in the environment %j', (reason, environment, message) => {
  expect(noTokenError({ url, environment }, reason).message).toMatch(message);
});
