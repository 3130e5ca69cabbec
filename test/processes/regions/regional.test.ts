// Chat and crafting over real processes, while the primary of the region is killed at bad moments.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ArgsOf, CallOptions, Client, PlayCall, ValueOf } from '../../../src/client/index.ts';
import type { ChatMessage, Job } from '../../../src/wire/calls/regional-calls.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { GATEWAYS, player, valueOf } from '../../support/players.ts';
import { allUp, end, folderOf, order, reportOf, type Up, until, up } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const SAY_EVERY_MS = 1_050;
/** Whose primary is killed; both players are connected elsewhere. */
const KILLED = 'na-east';

class Player {
  readonly client: Client;
  readonly region: string;
  /** What he said on the world channel and had acknowledged by a quorum. */
  readonly said: string[] = [];

  constructor(client: Client, region: string) {
    this.client = client;
    this.region = region;
  }

  async ask<Name extends PlayCall>(name: Name, args: ArgsOf<Name>, options: CallOptions = {}): Promise<ValueOf<Name>> {
    return valueOf(await this.client.call(name, args, options));
  }

  async say(text: string): Promise<void> {
    await this.ask('chat.say', { channel: 'world', text }, { region: this.region, ack: 'quorum' });
    this.said.push(text);
  }

  world(): Promise<readonly ChatMessage[]> {
    return this.ask('chat.history', { channel: 'world' }, { region: this.region });
  }

  async make(material: string, recipe: string): Promise<void> {
    const where = { region: this.region };
    await this.ask('crafting.gather', { material }, where);
    const { job } = await this.ask('crafting.start', { recipe, item: null }, where);
    await sleep(2_100);
    await this.ask('crafting.collect', { job }, where);
  }

  /** Looks into his workshop until the job is so far. */
  until(job: number, state: Job['state']): Promise<Job> {
    return waitUntil(`the job is ${state}`, async () => {
      const { jobs } = await this.ask('crafting.mine', null, { region: this.region });
      const found = jobs.find((each) => each.job === job);
      assert.ok(found !== undefined, 'a job stays until it is collected');
      return found.state === state && found;
    });
  }
}

async function killAndRestart(world: Up, meanwhile: () => Promise<void>): Promise<void> {
  await order(world, { kind: 'kill', nodes: [KILLED] });
  await meanwhile();
  await order(world, { kind: 'restart', nodes: [KILLED] });
}

test(
  'nothing acknowledged is lost or doubled when the primary of a region is killed',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const world = up(t, folderOf(t), '--json', '--port', `${basePort}`);
    await until(world, allUp);
    const ada = new Player(await player(t, { name: 'ada', ports: [basePort + GATEWAYS.eu] }), KILLED);
    const bob = new Player(await player(t, { name: 'bob', ports: [basePort + GATEWAYS.asia] }), 'asia');
    await ada.ask('holdings.open', null);
    await ada.say('ada 1');
    await bob.say('bob 1');
    await ada.make('wood', 'plank');
    await ada.make('stone', 'brick');
    const { items } = await ada.ask('holdings.mine', null);
    const item = items.find(({ kind }) => kind === 'compass')?.id ?? assert.fail();

    const started = await ada.ask('crafting.start', { recipe: 'sextant', item }, { region: KILLED });
    await killAndRestart(world, () => bob.say('bob 2'));
    await ada.say('ada 2');
    const { finishesAtMs } = await ada.until(started.job, 'working');
    await sleep(Math.max(0, finishesAtMs - Date.now()) + SAY_EVERY_MS);
    await ada.ask('crafting.collect', { job: started.job }, { region: KILLED });
    await killAndRestart(world, () => bob.say('bob 3'));
    await ada.say('ada 3');
    const { made } = await ada.until(started.job, 'made');

    const after = (await ada.ask('holdings.mine', null)).items;
    assert.deepEqual(
      after.map(({ kind }) => kind),
      ['lantern', 'rope', 'sextant'],
    );
    assert.equal(after.at(-1)?.id, made);
    await sameHistories(ada, bob);
    await until(world, allUp);
    assert.equal(await end(world, 'SIGTERM'), 0);
    const report = await reportOf(world);
    assert.deepEqual(
      report.invariants.filter(({ held }) => !held),
      [],
    );
    assert.deepEqual(report.items, { expected: 3, counted: 3, setAside: 0 });
  },
);

/** Both regions show the same in the end: all that was acknowledged, each speaker's in his order. */
async function sameHistories(ada: Player, bob: Player): Promise<void> {
  const reported = await waitUntil('both regions show the same', async () => {
    const [here, there] = [await ada.world(), await bob.world()];
    const isSame = JSON.stringify(here) === JSON.stringify(there);
    return isSame && here.length >= ada.said.length + bob.said.length && here;
  });
  for (const { region, said } of [ada, bob]) {
    const heard = reported.filter((message) => message.region === region).map(({ text }) => text);
    assert.deepEqual(heard, said);
  }
}
