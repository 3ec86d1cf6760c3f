/**
 * The functions that run and test a job from a program, and everything that `lisping/job` exports.
 *
 * @module lisping
 */
/// <reference types="node" preserve="true" />
export * from './job.ts';
export * from './api/index.ts';
