// Cuts an audit file before its first unreadable line, and keeps a copy of all its bytes.
//
// `audit-log-file.ts` calls it when the newest file would stop a start. The log then goes on as after a crash: it marks
// the gap up to its checkpoint, and replays the rest. Other nodes fill the gap.
import { readFileSync, statSync } from 'node:fs';
import { readable } from '../../../base/errors.ts';
import { decodeLines, encodeLine, lineHeads, markOf, RESUMED } from '../../../wire/staff/audit-log.ts';
import { publishFile } from '../files/publish.ts';

/** `from` is the position of the file's first line. Returns the path of the copy. */
export function cutDamagedFile(file: string, from: number): string {
  const [bytes, writtenAtMs] = [readFileSync(file), Math.floor(statSync(file).mtimeMs)];
  const copy = `${file}.damaged-${writtenAtMs}`;
  publishFile(copy, [bytes]);
  const sound = soundLines(bytes);
  // Without any line, the log would seem older than its audit log, and no reader would miss the rest.
  publishFile(file, [sound.length > 0 ? sound : encodeLine(markOf(RESUMED, from, writtenAtMs))]);
  return copy;
}

function soundLines(bytes: Uint8Array): Uint8Array {
  let length = 0;
  readable(bytes, () => {
    for (const { start, end } of lineHeads(bytes)) {
      Array.from(decodeLines(bytes.subarray(start, end)));
      length = end;
    }
  });
  return bytes.subarray(0, length);
}
