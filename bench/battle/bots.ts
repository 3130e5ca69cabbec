// The battle's bots, as `bluemarble world load` takes them.
import { sleep, untilDone } from '../../examples/quest/bots/bot.ts';
import type { Entrance } from '../../src/client/index.ts';
import { judge, unsettled } from './books.ts';
import { Fighter, type Me } from './fighter.ts';
import type world from './world.ts';

/** Figures are costly, and the bots share the servers' cores. So only one of this many reads them during the battle. */
const WATCHING_ONE_IN = 20;
const SETTLE_MS_MAX = 20_000;

const fighters: Fighter[] = [];

export async function startBot(entrance: Entrance<typeof world>, number: number): Promise<Me> {
  const me = await entrance.enter({ inLine: () => {} });
  await untilDone(() => me.position.enter());
  // Real players' frames aren't in step.
  await sleep(Math.random() * 100);
  fighters.push(new Fighter(me, number % WATCHING_ONE_IN === 0));
  return me;
}

/** Throws unless the battle was fought, and the world's rows agree with what the bots did and saw. */
export async function checkBots(): Promise<string> {
  const [first] = fighters;
  if (first === undefined) throw new Error('No bot has entered.');
  for (const fighter of fighters) fighter.rest();
  while (fighters.some(({ openCalls }) => openCalls > 0)) await sleep(100);
  for (const giveUpAt = Date.now() + SETTLE_MS_MAX; ;) {
    await sleep(500);
    const books = await untilDone(() => first.me.battle.books());
    const waiting = unsettled(books, fighters);
    if (waiting.length > 0 && Date.now() < giveUpAt) continue;
    const { faults, summary } = judge(books, fighters);
    if (waiting.length + faults.length > 0) throw new Error([...waiting, ...faults, summary].join(' '));
    return `The battle's books are right. ${summary}`;
  }
}
