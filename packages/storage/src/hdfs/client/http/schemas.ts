// Validates and converts the JSON responses of WebHDFS and HttpFS. Unknown fields are ignored,
// because every Hadoop version adds some.
import { parseJson } from '@lisping/core';
import type { Checksum } from '@lisping/storage/io';
import * as v from 'valibot';
import { excerpt, type TextResponse } from './body.ts';
import { invalidResponse } from '../failure.ts';
import type { BlockLocation, FileStatus, FileVersion } from '../hdfs.ts';
import { childOf } from '../hdfs-path.ts';

const Bytes = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

const Status = v.object({
  pathSuffix: v.string(),
  type: v.picklist(['FILE', 'DIRECTORY', 'SYMLINK']),
  length: Bytes,
  blockSize: Bytes,
  replication: v.number(),
  modificationTime: v.number(),
  accessTime: v.number(),
  owner: v.string(),
  group: v.string(),
  permission: v.string(),
  fileId: v.optional(v.number()),
});

const FileStatusResponse = v.object({ FileStatus: Status });
const ListResponse = v.object({ FileStatuses: v.object({ FileStatus: v.array(Status) }) });
const PageResponse = v.object({
  DirectoryListing: v.object({ partialListing: ListResponse, remainingEntries: v.number() }),
});
const BooleanResponse = v.object({ boolean: v.boolean() });

const ChecksumResponse = v.object({
  FileChecksum: v.object({ algorithm: v.string(), bytes: v.string() }),
});

const Block = v.object({
  startOffset: Bytes,
  block: v.object({ numBytes: Bytes }),
  locations: v.array(v.object({ hostName: v.string() })),
});

const BlockLocationsResponse = v.object({
  LocatedBlocks: v.object({ locatedBlocks: v.array(Block) }),
});

const OpenStateResponse = v.object({
  LocatedBlocks: v.object({ isUnderConstruction: v.boolean(), fileLength: Bytes }),
});

/** `path` is the path of the request, which the response does not repeat. */
export function parseStatus(reply: TextResponse, path: string): FileStatus {
  return fileStatusOf(path, validate(FileStatusResponse, reply).FileStatus);
}

export function parseListing(reply: TextResponse, path: string): FileStatus[] {
  const { FileStatus } = validate(ListResponse, reply).FileStatuses;
  return FileStatus.map((status) => fileStatusOf(path, status));
}

export function parsePage(
  reply: TextResponse,
  path: string,
): { entries: FileStatus[]; hasMore: boolean } {
  const { partialListing, remainingEntries } = validate(PageResponse, reply).DirectoryListing;
  const entries = partialListing.FileStatuses.FileStatus.map((each) => fileStatusOf(path, each));
  return { entries, hasMore: remainingEntries > 0 };
}

export function parsePath(reply: TextResponse): string {
  return validate(v.object({ Path: v.string() }), reply).Path;
}

export function parseBoolean(reply: TextResponse): boolean {
  return validate(BooleanResponse, reply).boolean;
}

export function parseChecksum(reply: TextResponse): Checksum {
  const { algorithm, bytes } = validate(ChecksumResponse, reply).FileChecksum;
  return { kind: algorithm, value: bytes };
}

export function parseBlockLocations(reply: TextResponse): BlockLocation[] {
  const { locatedBlocks } = validate(BlockLocationsResponse, reply).LocatedBlocks;
  return locatedBlocks.map(({ startOffset, block, locations }) => ({
    offset: startOffset,
    length: block.numBytes,
    hosts: locations.map(({ hostName }) => hostName),
  }));
}

/** Reads from a file's block locations whether a writer has it open, and its current length. */
export function parseIsOpen(reply: TextResponse): { isOpen: boolean; length: number } {
  const { isUnderConstruction, fileLength } = validate(OpenStateResponse, reply).LocatedBlocks;
  return { isOpen: isUnderConstruction, length: fileLength };
}

function validate<T>(schema: v.GenericSchema<unknown, T>, { from, text }: TextResponse): T {
  const parsed = v.safeParse(schema, parseJson(text));
  if (parsed.success) return parsed.output;
  throw invalidResponse(from, `unexpected body ${excerpt(text)}`);
}

const KINDS = { FILE: 'file', DIRECTORY: 'directory', SYMLINK: 'symlink' } as const;

/** `path` is the path of the request. An entry of a listing has its name in `pathSuffix`. */
function fileStatusOf(path: string, status: v.InferOutput<typeof Status>): FileStatus {
  return {
    path: childOf(path, status.pathSuffix),
    kind: KINDS[status.type],
    length: status.length,
    blockSize: status.blockSize,
    replication: status.replication,
    modificationTimeMs: status.modificationTime,
    accessTimeMs: status.accessTime,
    owner: status.owner,
    group: status.group,
    permission: status.permission,
    // Servers that do not know the id report 0.
    fileId: status.fileId === undefined || status.fileId === 0 ? null : status.fileId,
  };
}

/** Whether two statuses describe the same version of the same file. */
export function isSameFile(one: FileVersion, other: FileVersion): boolean {
  return (
    one.fileId === other.fileId &&
    one.length === other.length &&
    one.modificationTimeMs === other.modificationTimeMs
  );
}
