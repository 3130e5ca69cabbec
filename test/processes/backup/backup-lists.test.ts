// A backup can list the files of many versions of a world with many maps.
import assert from 'node:assert/strict';
import test from 'node:test';
import { publishJson } from '../../../src/adapters/node/files/process-files.ts';
import { askControl, serveControl } from '../../../src/adapters/node/processes/control.ts';
import { CONTENTS_FILE, readContents } from '../../../src/host/backup/contents.ts';
import { studioFolder } from '../../support/studio-folder.ts';

test('a supervisor sends, and a backup reads, the files of 50 versions with 256 maps', async (t) => {
  const [folder, sha256] = [studioFolder(t), 'a'.repeat(64)];
  const files = Array.from({ length: 50 * 256 }, (_, at) => ({ path: `code/${sha256}/${at}.tmx`, bytes: 1, sha256 }));
  const server = await serveControl({ folder, inUse: '' }, async () => files);
  const reply = await askControl(folder, {});
  await server.close();
  assert.deepEqual(reply, { kind: 'answered', answer: files });
  publishJson(folder, CONTENTS_FILE, { format: 1, world: 'w', takenAtMs: 1, heldMs: 1, nodes: [], away: [], files });
  assert.equal(readContents(folder).files.length, files.length);
});
