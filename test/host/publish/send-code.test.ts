// Large code reaches a world in pieces, and each version costs only its changed files.
import assert from 'node:assert/strict';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { sha256 } from '../../../src/adapters/node/code/code-digest.ts';
import { PIECE_BYTES } from '../../../src/adapters/node/code/code-pieces.ts';
import { keepReceived, keptModules, packKept } from '../../../src/adapters/node/code/kept-module.ts';
import { QUESTION_BYTES_MAX } from '../../../src/adapters/node/http/machine-server.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { codeFolder } from '../../../src/host/core/kept-code.ts';
import { fetchCode } from '../../../src/host/machines/fetch-code.ts';
import { answerMachine, type AskedMachine } from '../../../src/host/machines/machine-questions.ts';
import { type AskSupervisor, sendCode } from '../../../src/host/publish/send-code.ts';
import { answerRelayed } from '../../../src/host/staff/relay.ts';
import type { World } from '../../../src/host/core/world-folder.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const LARGE = Buffer.concat([1, 2, 3, 4].map((fill) => Buffer.alloc(PIECE_BYTES, fill)));

function computers(t: TestContext) {
  const project = studioFolder(t);
  const [here, folder] = [join(project, 'here'), join(project, 'world')];
  keepReceived(here, 'first', Object.entries({ '0.csv': LARGE, '1.csv': 'old', '2.csv': '' }));
  keepReceived(here, 'second', Object.entries({ '0.csv': 'newer', '1.csv': LARGE }));
  const ask: AskSupervisor = async (question) => {
    assert.ok(JSON.stringify(question).length <= QUESTION_BYTES_MAX);
    const answer = await answerRelayed({ folder } as World, question, systemClock);
    if (answer?.kind !== 'relayed') throw new StartError(answer?.sentence ?? '');
    return { kind: 'answered', value: answer.value };
  };
  return { project, here, folder, there: codeFolder(folder), ask };
}

test('a version sends and stores only its changed files, also on the next machine', async (t) => {
  const { project, here, folder, there, ask } = computers(t);
  const next = join(project, 'next');
  let fetched = '';
  const askOne = async (_host: string, question: object) => {
    const answer = await answerMachine({ folder } as AskedMachine, question);
    fetched += JSON.stringify(answer);
    return answer;
  };
  for (const [digest, bytes] of Object.entries({ first: LARGE.length + 3, second: 5 })) {
    assert.equal(await sendCode(here, digest, ask), bytes);
    fetched = '';
    await fetchCode(next, { askOne }, '');
    assert.deepEqual(packKept(codeFolder(next), digest), packKept(here, digest));
  }
  assert.ok(fetched.length < 500);
  assert.equal(statSync(join(there, 'second/1.csv')).ino, statSync(join(there, 'first/0.csv')).ino);
  assert.equal(await sendCode(here, 'first', ask), 0);
});

test('an interrupted transfer keeps no code, and goes on with the missing and torn pieces', async (t) => {
  const { here, there, ask } = computers(t);
  let asked = 0;
  const breaking: AskSupervisor = async (question) => (++asked > 4 ? { kind: 'lost' } : ask(question));
  await assert.rejects(sendCode(here, 'first', breaking), /Publish it again/);
  assert.deepEqual(keptModules(there), []);
  writeFileSync(join(there, 'sent.pieces.draft', sha256(LARGE.subarray(0, PIECE_BYTES))), 'torn');
  assert.equal(await sendCode(here, 'first', ask), 2 * PIECE_BYTES + 3);
  assert.deepEqual([readdirSync(there), packKept(there, 'first')], [['first'], packKept(here, 'first')]);
});

test('an offer with a wrong name or hash keeps nothing', async (t) => {
  const { there, ask } = computers(t);
  const offer = (name: string, hash: string) =>
    ask({ kind: 'relay-code-offer', digest: 'a', files: [{ name, hash, pieces: [] }] });
  await assert.rejects(offer('../up', sha256('')), /under the name/);
  await assert.rejects(offer('0.csv', sha256('other')), /don't fit together/);
  assert.deepEqual(keptModules(there), []);
});
