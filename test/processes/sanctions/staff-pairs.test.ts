// Every pair of staff commands about one player, in both orders: each does what it would do alone, or says why not.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import test from 'node:test';
import { showAudit } from '../../../src/host/staff/audit.ts';
import { makeCall } from '../../../src/host/staff/calls.ts';
import { erasePlayer } from '../../../src/host/staff/erasures.ts';
import { exportPlayer } from '../../../src/host/staff/export-player.ts';
import { sendGift } from '../../../src/host/staff/gift/send-gift.ts';
import { resetPlayer } from '../../../src/host/staff/reset.ts';
import { imposeOn, liftFrom, listSanctions, signOut } from '../../../src/host/staff/sanctions.ts';
import { showPlayer } from '../../../src/host/staff/who.ts';
import { untilNight } from '../../support/nightly.ts';
import { lookAfterTwoPlayers } from '../../support/player-care.ts';
import { type Entered, type Ran, type StaffCommand, StaffedWorld } from '../../support/staffed-world.ts';
import { carryOut, follow, onPlan } from '../../support/undo-steps.ts';

const KINDS = ['ban', 'mute', 'hold'] as const;
const LIFTS = { ban: 'unban', mute: 'unmute', hold: 'release' } as const;
const why = 'ticket 9';

/** One player, who has opened the chest three times, and how they should stand by now. */
interface Subject extends Entered {
  readonly world: StaffedWorld;
  readonly from: string;
  readonly sanctions: Set<string>;
  gold: number;
  isUndone: boolean;
  isErased: boolean;
  erasureWaits: boolean;
}

interface Step {
  run(subject: Subject): Promise<Ran>;
  /** Whether it must succeed or fail. Without an answer it must succeed, unless the player is erased: then it may do either. */
  succeeds?(subject: Subject): boolean | undefined;
  changes?(subject: Subject): void;
}

const always = (): boolean => true;

function plain(command: (player: string, subject: Subject) => StaffCommand): Step['run'] {
  return (subject) => subject.world.run(command(`#${subject.player}`, subject));
}

/** A second person confirms all that waits afterwards. */
function confirmed(run: Step['run']): Step['run'] {
  return async (subject) => {
    const { world } = subject;
    const ran = await run(subject);
    const waiting = await world.valueOf<readonly { readonly staffCall: number }[]>('staff.waiting', { after: 0 });
    for (const { staffCall } of waiting) {
      const answer = await world.confirm(staffCall);
      const reason = answer.kind === 'rejected' ? answer.reason : answer.kind;
      assert.ok(reason === 'done' || (subject.isErased && reason === 'already-erased'), reason);
    }
    return ran;
  };
}

function erase(days: number, isCancelled = false): Step['run'] {
  return confirmed(
    plain(
      (player) =>
        (...rest) =>
          erasePlayer({ player, why, days, isCancelled }, ...rest),
    ),
  );
}

function call(name: string, gold: number): Step['run'] {
  return plain(
    (_, { player }) =>
      (...rest) =>
        makeCall(
          { call: name, args: JSON.stringify({ player, gold }), id: undefined, region: undefined, why },
          ...rest,
        ),
  );
}

function fileNaming({ world, player }: Subject): string {
  const file = `${world.folder}/receivers.txt`;
  writeFileSync(file, `#${player}\n`);
  return file;
}

async function withPlan({ world, from }: Subject, work: (plan: number) => Promise<Ran>): Promise<Ran> {
  const found = await follow(world, { from });
  return found.code === 0 ? work((JSON.parse(found.out) as { readonly plan: number }).plan) : found;
}

const steps = new Map<string, Step>([
  ...KINDS.flatMap((kind): [string, Step][] => [
    [
      kind,
      {
        run: plain(
          (player) =>
            (...rest) =>
              imposeOn(
                { kind, player, forMs: 86_400_000, reason: why, note: '', report: undefined, mayShorten: false },
                ...rest,
              ),
        ),
        changes: ({ sanctions }) => void sanctions.add(kind),
      },
    ],
    [
      LIFTS[kind],
      {
        run: plain(
          (player) =>
            (...rest) =>
              liftFrom({ kind, player, why }, ...rest),
        ),
        succeeds: ({ sanctions }) => sanctions.has(kind),
        changes: ({ sanctions }) => void sanctions.delete(kind),
      },
    ],
  ]),
  [
    'sign-out',
    {
      run: plain(
        (player) =>
          (...rest) =>
            signOut({ player, why }, ...rest),
      ),
    },
  ],
  [
    'reset',
    {
      run: plain(
        (name) =>
          (...rest) =>
            resetPlayer({ name, why }, ...rest),
      ),
    },
  ],
  [
    'who',
    {
      run: plain(
        (player) =>
          (...rest) =>
            showPlayer({ player, why }, ...rest),
      ),
    },
  ],
  [
    'export',
    {
      run: plain(
        (player) =>
          (...rest) =>
            exportPlayer({ player, why }, ...rest),
      ),
    },
  ],
  [
    'audit',
    {
      run: plain(
        (_, { player }) =>
          (...rest) =>
            showAudit({ kind: 'player', of: String(player) }, ...rest),
      ),
      succeeds: always,
    },
  ],
  ['sanctions', { run: plain(() => listSanctions), succeeds: always }],
  [
    'holdings.give',
    { run: call('holdings.give', 7), succeeds: always, changes: (subject) => void (subject.gold += 7) },
  ],
  [
    'holdings.take',
    { run: call('holdings.take', 5), succeeds: always, changes: (subject) => void (subject.gold -= 5) },
  ],
  [
    'gift',
    {
      run: confirmed(
        plain(
          (_, subject) =>
            (...rest) =>
              sendGift(
                { to: fileNaming(subject), gold: 10, items: [], text: subject.world.moment(), days: 1, why },
                ...rest,
              ),
        ),
      ),
    },
  ],
  ['erase', { run: erase(0), changes: (subject) => void (subject.isErased = true) }],
  ['erase later', { run: erase(7), changes: (subject) => void (subject.erasureWaits = true) }],
  ['erase --cancel', { run: erase(0, true), succeeds: ({ erasureWaits }) => erasureWaits }],
  [
    'undo --do',
    {
      run: (subject) => withPlan(subject, (plan) => carryOut(subject.world, plan)),
      succeeds: ({ isUndone }) => !isUndone,
      changes: (subject) => void Object.assign(subject, { gold: subject.gold - 300, isUndone: true }),
    },
  ],
  [
    'undo --hold',
    {
      run: (subject) =>
        withPlan(subject, (plan) => onPlan(subject.world, plan, { kind: 'hold', forMs: 60_000, text: undefined })),
      succeeds: ({ isUndone, isErased }) => (isErased ? undefined : !isUndone),
      changes: ({ sanctions }) => void sanctions.add('hold'),
    },
  ],
]);

async function subjectIn(world: StaffedWorld): Promise<Subject> {
  const [entered, from] = [await world.enter(), world.moment()];
  for (let use = 0; use < 3; use++) await entered.play('chest.open');
  return {
    ...entered,
    world,
    from,
    sanctions: new Set(),
    gold: 1_300,
    isUndone: false,
    isErased: false,
    erasureWaits: false,
  };
}

async function take(name: string, subject: Subject): Promise<void> {
  const { world, player } = subject;
  const step = steps.get(name) ?? assert.fail(name);
  const succeeds = step.succeeds?.(subject) ?? (subject.isErased ? undefined : true);
  const { code, err } = await step.run(subject);
  if (succeeds !== undefined)
    assert.equal(code === 0, succeeds, `${name} ended with ${code}: ${err} Last trouble: ${world.lastTrouble}`);
  if (code === 0) step.changes?.(subject);
  else assert.match(err, /\w.*\.\n$/s, `${name} says why not`);
  if (name === 'erase') await world.seed.clock.live(3_000);
  assert.equal(await world.goldOf(subject), subject.gold, `gold after ${name}`);
  const listed = await world.valueOf<readonly { readonly kind: string; readonly untilMs: number }[]>(
    'moderation.list',
    { player },
  );
  const kinds = KINDS.filter((kind) => listed.some((each) => each.kind === kind && each.untilMs > 0));
  if (!subject.isErased) assert.deepEqual(new Set(kinds), subject.sanctions, `sanctions after ${name}`);
}

test('every pair of staff commands works in both orders', { skip: untilNight }, async (t) => {
  const world = await StaffedWorld.open(t);
  const names = [...steps.keys()];
  const pairs = names.flatMap((first) => names.map((second) => [first, second] as const));
  for (const pair of pairs) {
    await t.test(pair.join(', then '), async () => {
      const subject = await subjectIn(world);
      for (const name of pair) await take(name, subject);
    });
  }
  assert.deepEqual(world.seed.failures, []);
});

test('staff look after two players', { skip: untilNight }, lookAfterTwoPlayers);
