// The latency of quest's attacks and loot in Asia, with real processes under `--wan`: linked to Europe, and cut off.
//
// The central logs lie in Europe. Bots play the whole game in the realm `asia`, and their books are checked afterwards.
import { join } from 'node:path';
import { sleep } from '../examples/quest/bots/bot.ts';
import type quest from '../examples/quest/world.ts';
import { connect, type Entrance } from '../src/client/index.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { GATEWAYS, urlOf } from '../test/support/players.ts';
import { runCommand } from '../test/support/program.ts';
import { allUp, end, folderOf, until, up } from '../test/support/real-world.ts';
import { mustEqual, prove } from './proof.ts';
import { type Row, table, tail } from './spread.ts';
import { type TimedCall, timeCalls } from './timed-calls.ts';
import { checkBots, startBot } from './whole-game/quest-bots.ts';

const QUEST = join(import.meta.dirname, '../examples/quest/world.ts');
const BOTS = 12;
/** The bots walk to their monsters meanwhile. */
const WARM_UP_MS = 30_000;
/** A call of the last moment has this long for its answer. */
const ANSWER_MS = 2_000;

export async function benchFarFight(seconds: number): Promise<void> {
  const ends: (() => unknown)[] = [];
  const ending = { after: (last: () => unknown) => void ends.unshift(last) };
  try {
    const [data, port] = [folderOf(ending), await freeBasePort()];
    const shape = ['--topology', 'small', '--realms', 'eu,asia', '--wan'];
    const running = up(ending, data, '--world', QUEST, ...shape, '--port', String(port));
    await until(running, allUp);
    ending.after(() => end(running, 'SIGTERM'));
    const fault = async (...words: string[]): Promise<void> => {
      const { code, err } = await runCommand(['fault', ...words, '--data', data]);
      mustEqual(`the exit code of \`fault ${words[0]}\` (${err})`, code, 0);
    };
    const calls: TimedCall[] = [];
    const enter = () => connect<typeof quest>(urlOf(port + GATEWAYS.eu)).enter({ remember: false, realm: 'asia' });
    for (let number = 0; number < BOTS; number++) {
      const { session } = await startBot({ enter } as Entrance<typeof quest>, number);
      ending.after(() => session.close());
      mustEqual("a bot's realm", session.realm, 'asia');
      timeCalls(session.client, (call) => calls.push(call));
    }
    await sleep(WARM_UP_MS);
    const linked = await measure('linked', calls, seconds);
    await fault('partition', 'realm:asia', '/', 'rest');
    const cutOff = await measure('cut off', calls, seconds);
    await fault('heal');
    const books = await checkBots();
    process.stdout.write(`${table([...linked, ...cutOff], 'min / median / p99 / max')}\n${books}\n`);
  } finally {
    for (const last of ends) await last();
  }
}

async function measure(asia: string, calls: TimedCall[], seconds: number): Promise<readonly Row[]> {
  calls.length = 0;
  await sleep(seconds * 1_000);
  const made = calls.splice(0);
  await sleep(ANSWER_MS);
  return ['field.attack', 'field.pick'].map((call) => {
    const outcomes = made.filter(({ name }) => name === call).map((each) => each.end);
    const times = outcomes.flatMap((outcome) => (outcome?.kind === 'done' ? outcome.afterMs : []));
    const undecided = outcomes.filter((outcome) => outcome?.kind !== 'done' && outcome?.kind !== 'rejected');
    mustEqual(`the undecided calls of ${call} while Asia is ${asia}`, undecided.length, 0);
    prove(times.length > 0, `no ${call} succeeded while Asia is ${asia}`);
    return { asia, call, done: String(times.length), ms: tail(times) };
  });
}
