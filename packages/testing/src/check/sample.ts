// Samples the input of a job.
import { decodeUtf8, runParser, type AnyJob } from '@lisping/core';
import { inputFormatOf } from '@lisping/formats';
import { readWhole, type ResolvedFile } from '@lisping/runtime';
import { snapshot, type InputRecord } from './records.ts';

export function sampleFiles(job: AnyJob, files: readonly ResolvedFile[]): InputRecord[] {
  const records: InputRecord[] = [];
  for (const { path: file } of files) {
    const { bytes } = readWhole(file);
    runParser(file, () => {
      const parser = inputFormatOf(job).open(
        { file, fileSize: bytes.length, start: 0, length: bytes.length },
        (value, offset) => records.push({ file, offset, value: snapshot(value) }),
        { decode: decodeUtf8, count: () => {}, warn: () => {} },
      );
      parser.write(bytes);
      parser.end();
    });
  }
  return records.slice(0, 2000);
}
