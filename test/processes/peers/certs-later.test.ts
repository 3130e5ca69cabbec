// Certificates for a world that has changed, or whose folders a former release made.
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { nodeId } from '../../../src/base/id.ts';
import { makeCertificates } from '../../../src/host/machines/certs.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { parseTopology } from '../../../src/services/topology/topology.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { smallTopology } from '../../support/small-topology.ts';

test('a machine that took the place of another gets its certificates, though the file names the former one', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-certs-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const basePort = await freeBasePort();
  const founded = parseTopology({ ...smallTopology({ basePort, gateways: 0 }), operatorPort: basePort + 99 });
  const [topologyFile, out] = [join(folder, 'my.json'), join(folder, 'keys')];
  writeFileSync(topologyFile, JSON.stringify(founded));
  const notes: string[] = [];
  const terminal = { print: () => undefined, note: (text: string) => notes.push(text) } as unknown as Terminal;
  const make = (): Promise<void> =>
    makeCertificates({ topologyFile, out, days: 10, renewsAll: false, isJson: false }, terminal);
  await make();
  assert.deepEqual(notes, []);
  // As any command leaves it there once the world knows.
  const { topology } = replaceNode(founded, nodeId(3), '127.0.0.9');
  writeFileSync(join(out, 'operator', 'topology.json'), JSON.stringify(topology));
  await make();
  assert.ok(existsSync(join(out, '127.0.0.9', 'certs', 'global-3.crt')));
});

test('the folder of an IPv6 machine is no option to a shell command, and one that a former release named stays in use', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-certs-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const [topologyFile, out] = [join(folder, 'my.json'), join(folder, 'keys')];
  writeFileSync(
    topologyFile,
    JSON.stringify(smallTopology({ basePort: await freeBasePort(), gateways: 0, host: '::1' })),
  );
  let printed = '';
  const terminal = { print: (text: string) => void (printed = text), note: () => undefined } as unknown as Terminal;
  const foldersMade = async (): Promise<readonly string[]> => {
    await makeCertificates({ topologyFile, out, days: 10, renewsAll: false, isJson: true }, terminal);
    return readdirSync(out, { withFileTypes: true })
      .filter((each) => each.isDirectory())
      .map(({ name }) => name)
      .sort();
  };
  assert.deepEqual(await foldersMade(), ['0--1', 'operator']);
  renameSync(join(out, '0--1'), join(out, '--1'));
  assert.deepEqual(await foldersMade(), ['--1', 'operator']);
  assert.ok(
    JSON.parse(printed).every(({ isNew }: { isNew: boolean }) => !isNew),
    'its certificates stay',
  );
});
