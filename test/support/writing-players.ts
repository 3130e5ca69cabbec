// Two players who have written texts in stock features and in a studio's own: for tests of exports and erasures.
import assert from 'node:assert/strict';
import { feature, t, table, world } from 'bluemarble';
import { eraseInLog } from '../../src/services/erasures/erase-in-log.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { accounts } from '../../src/system/accounts.ts';
import { guilds } from '../../src/stock/guilds.ts';
import { holdings } from '../../src/system/holdings.ts';
import { mail } from '../../src/stock/mail.ts';
import { names } from '../../src/system/names.ts';
import { registrar } from '../../src/stock/registrar.ts';
import { trade } from '../../src/system/trade.ts';
import type { createGroupMachine } from '../../src/world/group-machine.ts';
import { AskedGroup, reasonOf } from './asked-group.ts';
import { stockFeatures } from '../../src/presets/registry.ts';

const diaries = feature('linearizable', {
  /** Neither column has an index: such rows are found by reading all of them. */
  entries: table({
    entry: t.id,
    writer: t.player,
    about: t.player.optional,
    text: t.visibleText(80),
    secret: t.text(40).personal,
    pages: t.int,
  }),
  signs: table({ sign: t.id, owner: t.player.index, label: t.visibleText(40).unique, stars: t.int }),
  talks: table({ talk: t.id, lines: t.list(t.object({ by: t.player, said: t.visibleText(40) }), 10) }),
  mottos: table({ motto: t.visibleText(40).key, by: t.player.index }),
  bans: table({ player: t.player.key, by: t.player.withheld, reason: t.visibleText(80).kept }),
}).commands({
  write({ entries, signs, talks, mottos, bans, player }) {
    entries.insert({
      writer: player,
      about: player === 1 ? 2 : 1,
      text: `diary of ${player}`,
      secret: `secret of ${player}`,
      pages: player,
    });
    for (const sign of [1, 2]) signs.insert({ owner: player, label: `sign ${sign} of ${player}`, stars: 3 });
    talks.insert({
      lines: [
        { by: 1, said: `ada says ${player}` },
        { by: 2, said: `bob says ${player}` },
      ],
    });
    mottos.put({ motto: `motto of ${player}`, by: player });
    bans.put({ player, by: 2, reason: `reason for ${player}` });
  },
});

const own: readonly Feature[] = world({ diaries });
/** What each of them has written. */
export const texts = (player: 'ada' | 'bob'): readonly string[] => {
  const number = player === 'ada' ? 1 : 2;
  return [
    `diary of ${number}`,
    `secret of ${number}`,
    `sign 1 of ${number}`,
    `sign 2 of ${number}`,
    `${player} says 1`,
    `${player} says 2`,
    `motto of ${number}`,
    `letter of ${player}`,
    `name-of-${player}`,
  ];
};

/** Two players, 1 and 2, who wrote wherever one can. */
export function played(machineOf?: typeof createGroupMachine): AskedGroup {
  const group = new AskedGroup(
    [accounts, names, guilds, registrar, holdings, trade, mail, ...own] as readonly Feature[],
    undefined,
    machineOf,
  );
  for (const name of ['ada', 'bob']) {
    group.serve('accounts.register', {
      name: `login-of-${name}`,
      credential: new TextEncoder().encode(`hash of ${name}`),
      nonce: `nonce of ${name}`,
    });
  }
  for (const [player, name] of [
    [1, 'ada'],
    [2, 'bob'],
  ] as const) {
    for (const [call, args] of [
      ['guilds.found', { name: `Guild of ${name}` }],
      ['names.claim', { name: `Name-of-${name}` }],
      ['holdings.open', null],
      ['diaries.write', null],
    ] as const) {
      assert.equal(reasonOf(group.ask(player, call, args)), 'done', call);
    }
  }
  assert.equal(reasonOf(group.ask(1, 'mail.send', { to: 2, text: 'letter of ada', gold: 5, items: [] })), 'done');
  assert.equal(reasonOf(group.ask(2, 'mail.send', { to: 1, text: 'letter of bob', gold: 0, items: [] })), 'done');
  // Their answers are not kept any more, as after a day.
  for (const player of [1, 2]) group.ask(player, 'holdings.open', null);
  return group;
}

export function erase(group: AskedGroup, player: number): Promise<boolean> {
  return eraseInLog(
    player,
    async (mode, body) =>
      mode === 'command' ? group.apply(body) : group.machine.query(body, group.index, group.timeMs),
    stockFeatures,
  );
}
