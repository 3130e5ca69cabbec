// Every cell of the manual's table of roles, asked through the console by a person of each role.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { call, feature, holdings, settings, t as type, table, world as studioWorld } from 'bluemarble';
import { staffRights } from '../../../src/services/outside/staff-roles.ts';
import { characters } from '../../../src/system/characters.ts';
import { EMAIL_ISSUER } from '../../../src/wire/accounts/email.ts';
import { CHARTS } from '../../../src/wire/staff/charts.ts';
import { LOOK } from '../../../src/wire/staff/gateway-questions.ts';
import { staffRoles } from '../../../src/wire/staff/staff-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { type ConsoleBrowser, openTestConsole } from '../../support/console-browser.ts';
import { cellOf, CELLS, exampleOf } from '../../support/role-table.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

const ABOUT_SERVERS = staffRights.flatMap(({ calls, isAboutServers }) => (isAboutServers ? calls.split(' ') : []));
const NEED_THE_FOLDER = ['staff.addCaller', 'staff.renewCaller', 'staff.bindAccount'];
const vault = feature('linearizable', { secrets: table({ id: type.id }) });
const smith = feature('linearizable', {
  tuning: settings({ fair: type.flag.default(false) }),
  goods: holdings.with({ kinds: [{ kind: 'axe' }] }),
});

/** Returns a browser for each role, in the order of the table. */
async function staffOf(t: TestContext, own: readonly Feature[]): Promise<readonly ConsoleBrowser[]> {
  const staffed = await StaffedWorld.open(t, own);
  await staffed.enter();
  const staff = await openTestConsole(t, staffed, { own });
  const browsers: ConsoleBrowser[] = [];
  for (const role of staffRoles) browsers.push(await staff.person(`a-${role}`, { role, goldADay: 9, itemsADay: 9 }));
  return browsers;
}

test('the console follows the table of roles', async (t) => {
  const plain = await staffOf(t, studioWorld({ vault }));
  const withOptions = await staffOf(t, studioWorld({ smith }, { stock: [], characters: 2 }));
  const staffFor = (name: string) =>
    [characters.name, '$calendar', 'holdings.bags'].some((start) => name.startsWith(start)) ? withOptions : plain;

  await t.test("each role's forms are those of the table", async () => {
    for (const [at, role] of staffRoles.entries()) {
      const offered = new Set<string>();
      for (const staff of [plain, withOptions]) {
        const answer = await staff[at]?.ask({ kind: 'calls' });
        assert.ok(answer?.kind === 'calls');
        for (const name of [...answer.calls.map((each) => each.name), ...answer.rights])
          offered.add(name.replace(/^[^.]+\.(row-counts|rows-of)$/, '*.$1'));
      }
      const listed = CELLS.filter(({ cells }) => cells[at] !== 'no').map(({ name }) => name);
      // Gateways answer `position.of` themselves, and the question `player` asks it. Skipped events belong to
      // one log, which only `status` names.
      const withoutForm = [...ABOUT_SERVERS, ...NEED_THE_FOLDER, 'position.of', 'events.retry', 'events.drop'];
      assert.deepEqual([...offered].toSorted(), listed.filter((name) => !withoutForm.includes(name)).toSorted(), role);
    }
  });

  await t.test('the desks that read files refuse the same roles', async () => {
    const desks = {
      $history: { kind: 'history', of: 'item', id: 1 },
      '$staff-log': { kind: 'staff-log' },
      $personal: { kind: 'rows-about', player: 1 },
      'staff.waiting': { kind: 'waiting' },
      'accounts.find': { kind: 'player', text: '#1' },
    } as const;
    for (const [right, question] of Object.entries(desks)) {
      const seen: string[] = [];
      for (const browser of plain) {
        const answer = await browser.ask<typeof question.kind>(question);
        seen.push(answer.kind === 'refused' ? answer.reason.replace('not-allowed', 'no') : 'yes');
      }
      assert.deepEqual(seen, CELLS.find(({ name }) => name === right)?.cells, right);
    }
  });

  await t.test('each role may make its calls and no others, and nobody changes the servers', async () => {
    assert.ok(CELLS.length > 70 && ABOUT_SERVERS.length > 0);
    const wrong: string[] = [];
    // The jump pauses all keys, so it comes last.
    const isLast = ({ name }: { readonly name: string }): number => Number(name === 'accounts.jumpNumbers');
    for (const [row, { name, cells }] of CELLS.toSorted((a, b) => isLast(a) - isLast(b)).entries()) {
      const { call: called = name, args, region, as } = exampleOf(name);
      const asked = {
        call: called,
        args,
        why: 'a test',
        id: `row-${row}`,
        ...(region && { region }),
        ...(as && { as }),
      };
      const seen: string[] = [];
      for (const browser of staffFor(name)) seen.push(cellOf(await browser.call(asked)));
      const isRight = ABOUT_SERVERS.includes(name)
        ? seen.every((cell) => cell.includes('changes the servers'))
        : String(seen) === String(cells);
      if (!isRight) wrong.push(`${name}: ${seen.join(' | ')}`);
    }
    assert.deepEqual(wrong, []);
  });
});

test('no desk shows or writes more than the role may', async (t) => {
  const desk = feature('linearizable', {}).commandsBy('operator', {
    flag: call({ takes: { player: type.player, tip: type.text(40) }, role: 'moderator' }, () => undefined),
  });
  const own = studioWorld({ desk }) as readonly Feature[];
  const staffed = await StaffedWorld.open(t, own);
  const { player } = await staffed.enter();
  const staff = await openTestConsole(t, staffed, { own });
  const as = (role: string) => staff.person(`a-${role}`, { role });

  await t.test("a history has no address, no report's note and no arguments of a higher role's call", async () => {
    await staffed.ask('proofs.removeIdentity', { player, issuer: EMAIL_ISSUER, subject: 'ann@example.com' });
    await staffed.ask('cases.close', { player, case: 1, isActedOn: true, note: 'finding', by: '' }, { why: 'finding' });
    await staffed.valueOf('desk.flag', { player, tip: 'informer' });
    await staffed.valueOf('moderation.mute', { player, forMs: 60_000, reason: 'insults', by: '' });
    staffed.moment();
    const seen: Record<string, readonly string[]> = {};
    for (const role of ['support', 'moderator', 'lead']) {
      const story = JSON.stringify(await (await as(role)).ask({ kind: 'history', of: 'player', id: player }));
      seen[role] = ['insults', 'informer', 'finding', 'ann@example.com'].filter((word) => story.includes(word));
    }
    assert.deepEqual(seen, {
      support: ['insults'],
      moderator: ['insults', 'informer', 'finding'],
      lead: ['insults', 'informer', 'finding', 'ann@example.com'],
    });
  });

  await t.test('a designer writes no look at a player, and gets no columns to correct', async () => {
    const designer = await as('designer');
    const lookAt = (...players: number[]) => designer.call({ call: LOOK, args: { right: CHARTS, players } });
    assert.deepEqual([cellOf(await lookAt()), cellOf(await lookAt(player))], ['yes', 'no']);
    const columns = await designer.ask({ kind: 'editable-columns' });
    assert.equal(columns.kind === 'refused' && columns.reason, 'not-allowed');
  });
});
