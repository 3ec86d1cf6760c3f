// The entry point `lisping`: the job API plus the functions that run a job.
/// <reference types="node" preserve="true" />
export * from './job.ts';
export * from './api/index.ts';
