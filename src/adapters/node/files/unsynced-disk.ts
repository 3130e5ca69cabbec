// A data folder without syncs. Its writes survive the process, but perhaps not a power cut.
//
// `dev/dev-folder.ts` uses it during development. Its nodes share one loop, which syncs would block.
import fs from 'node:fs';
import { join } from 'node:path';
import type { Disk } from '../../../runtime/ports.ts';
import { makeWithParents } from './process-files.ts';
import { DRAFT } from './publish.ts';

/** The folder is made if it isn't there. Whatever the system refuses is thrown, and the process must end then. */
export function openUnsynced(folder: string): Disk {
  makeWithParents(folder);
  const path = (name: string): string => join(folder, name);
  const publish: Disk['publish'] = (name, parts) => {
    const file = fs.openSync(path(name + DRAFT), 'w');
    for (const part of parts) fs.writeFileSync(file, part);
    fs.closeSync(file);
    fs.renameSync(path(name + DRAFT), path(name));
  };
  /** A hole: zeros that take no room. */
  const prepare = (name: string, sizeBytes: number): void => {
    if (!fs.existsSync(path(name))) publish(name, []);
    if (fs.statSync(path(name)).size < sizeBytes) fs.truncateSync(path(name), sizeBytes);
  };
  return {
    names: () =>
      fs
        .readdirSync(folder, { withFileTypes: true })
        .flatMap((entry) => (entry.isFile() && !entry.name.endsWith(DRAFT) ? [entry.name] : [])),
    path,
    read: (name) => new Uint8Array(fs.readFileSync(path(name))),
    publish,
    publishSoon(name, parts, published) {
      publish(name, parts);
      published();
    },
    remove: (name) => fs.unlinkSync(path(name)),
    open(name, sizeBytes) {
      if (!fs.existsSync(path(name))) prepare(name, sizeBytes);
      const file = fs.openSync(path(name), 'r+');
      return {
        write(bytes, offset) {
          for (let written = 0; written < bytes.length;) {
            written += fs.writeSync(file, bytes, written, bytes.length - written, offset + written);
          }
        },
        sync: (synced) => synced(),
        truncate: (size) => fs.ftruncateSync(file, size),
        close: () => fs.closeSync(file),
      };
    },
    prepare(name, sizeBytes, ready) {
      if (!fs.existsSync(path(name))) prepare(name, sizeBytes);
      ready();
    },
  };
}
