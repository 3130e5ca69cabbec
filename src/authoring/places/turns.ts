// Rules that look around: at a time (`.at(…, { sees })`), or when a player comes near (`.met`).
//
// Their rows wait until the region's primary has looked: `services/space/turns.ts`. It then makes the command here, which runs
// each rule with its look. A row whose time has passed meanwhile, or that is gone, is passed over.
import { done, InvalidInputError, rejected } from '../../base/errors.ts';
import { noted } from '../../base/rule-call.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import {
  NEAR_MAX,
  type NearPlayer,
  turn,
  TURN,
  type Turns,
  TURNS_WAIT,
  WIDE_TURN,
  wideTurn,
} from '../../wire/space/turns.ts';
import { type Command, command, type CommandContext } from '../../world/core/feature.ts';
import type { LookingRules, WantedLook } from '../../world/hooks/looking.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { DueRow } from '../core/due-rows.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { dueRules, seeTo } from '../timers/due-work.ts';
import type { Described } from '../core/described.ts';
import { LOOK_METRES_MAX, mustLocate, wantedBy } from './looks.ts';
import { metRows, metRules } from './met-rules.ts';
import type { DueRun } from '../core/plan.ts';
import type { Row } from '../core/rows.ts';
import { partWith } from './shown-parts.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import { lookAfter } from '../core/sight.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import { withOwnerSeen } from './owners-turn.ts';

/** Rows that one look finds for each rule: more than a tenth of a second suffices for. */
const DUE_MAX = 4_096;

/** Returns the commands by which the primary gives rows their turns. */
export function turnCommands(o: Described): Readonly<Record<string, Command<FeatureState>>> {
  return { [TURN]: turnCommand(o, turn), ...(isWide(o) ? { [WIDE_TURN]: turnCommand(o, wideTurn) } : {}) };
}

function isWide({ plan }: Described): boolean {
  return plan.due.some(({ locates, max }) => locates !== undefined || max !== undefined);
}

function turnCommand(o: Described, shape: Shape<Turns, null, string>): Command<FeatureState> {
  const rules = dueRules(o);
  return command('service', shape, (state: FeatureState, { rules: names, people, turns }, context: CommandContext) => {
    let waiting: Set<unknown> | undefined;
    const moves = movesOf(context);
    for (const given of turns) {
      const { rule: place, key, near: places, located: named } = given;
      const rule = rules.get(names[place] ?? '');
      const near = peopleAt(people, places);
      const due = rule && dueRow(state, rule, JSON.parse(key) as Value, context.nowMs);
      if (rule?.sees === undefined || due === undefined) continue;
      const work = rule.metres === undefined ? state.turns : UNTIMED;
      const located = named && peopleAt(people, named);
      const checked = withLocatesChecked(state, withPlayer(o, rule, near[0]), located, context.nowMs);
      const seen = zoneHooksOf(context) === undefined ? checked : withOwnerSeen(state, checked, located, context);
      const comer = rule.metres === undefined ? undefined : near[0];
      const look = { near, located, comer, metres: rule.sees };
      const looking = { ...context, look: moves?.isUsed === true ? lookAfter(moves, look) : look };
      if (!seeTo(state, looking, { due, rule: seen, work }) && work === UNTIMED) (waiting ??= new Set()).add(given);
    }
    if (waiting === undefined) return done(null);
    return rejected(TURNS_WAIT, turns.map((each) => Number(waiting.has(each))).join(''));
  });
}

/** `flatMap` takes several times as long. */
function peopleAt(people: Turns['people'], places: readonly number[]): readonly NearPlayer[] {
  return places.map((each) => people[each]).filter((person) => person !== undefined);
}

/** The primary lists the player who has met a row first. */
function withPlayer<Rule extends DueRun>({ plan }: Described, rule: Rule, first: NearPlayer | undefined): Rule {
  // No stock rule asks for the player.
  if (rule.metres === undefined || plan.isStock === true) return rule;
  // The primary may have looked under other code, which had no such rule.
  const run = (context: object, row: object): unknown => {
    if (first === undefined) return undefined;
    noted.player = first.player;
    return rule.run(context, row, first.player);
  };
  return { ...rule, run };
}

/** The primary finds nobody if `locates` throws. So it runs again within the rule, where the log reports the error. */
function withLocatesChecked<Rule extends DueRun>(
  state: FeatureState,
  rule: Rule,
  located: readonly NearPlayer[] | undefined,
  nowMs: number,
): Rule {
  if (rule.locates === undefined || located?.length) return rule;
  return {
    ...rule,
    run(context: object, row: object) {
      mustLocate(rule.at, rule, { ...state.reading, now: nowMs }, row);
      return rule.run(context, row);
    },
  };
}

/** A row that is met has no time. */
const UNTIMED = { done() {}, postpone() {} };

function dueRow(
  { turns, tables }: FeatureState,
  { at, metres }: DueRun,
  key: Value,
  nowMs: number,
): DueRow | undefined {
  if (metres === undefined) return turns.find(at, key, nowMs);
  const [part] = at.split('.');
  const row = tables.find(({ name }) => name.endsWith(`.${part}`))?.get(key) as Row | undefined;
  return row && { at, key, row, forMs: 0 };
}

/** `undefined` where no rule looks around. Throws `InvalidInputError` with a sentence for the author. */
export function lookingRules(o: Described): LookingRules<FeatureState> | undefined {
  const { name, plan } = o;
  const looking = plan.due.filter(({ sees }) => sees !== undefined);
  if (looking.length === 0) return undefined;
  if (plan.guarantee !== 'regional')
    throw new InvalidInputError(
      `"${name}" has a rule that looks around, but players stand in regions: make it regional`,
    );
  for (const { metres = 0, sees = metres } of looking) {
    const far = Math.max(metres, sees);
    if (!(far <= LOOK_METRES_MAX))
      throw new InvalidInputError(
        `"${name}" has a rule that looks ${far} metres around: ${LOOK_METRES_MAX} are the most`,
      );
  }
  const placed = looking.filter(({ sees, metres, locates }) => sees !== 0 || metres !== undefined || !locates);
  const placeOf = new Map(placed.map(({ at }) => [at, partWith(plan.parts, at, 'place')]));
  return {
    met: metRules(o),
    rowsOf: metRows,
    lookMetres: Math.max(...looking.map(({ metres = 0, sees = 0 }) => Math.max(metres, sees))),
    seesQuitters: true,
    ...(isWide(o) ? { wants: wantsOf(o) } : {}),
    nextMs: (state) => state.turns.nextMs,
    due(state, nowMs) {
      return state.turns.all(nowMs, DUE_MAX).flatMap(({ at, key, row }): readonly WantedLook[] => {
        const rule = looking.find((each) => each.at === at);
        const place = (row[placeOf.get(at) ?? ''] ?? null) as WantedLook['place'];
        return rule === undefined ? [] : [{ at, key: JSON.stringify(key), place, metres: rule.sees ?? 0 }];
      });
    },
  };
}

/** It reads the row again, because an earlier entry of the same round may have changed it. */
function wantsOf(o: Described): NonNullable<LookingRules<FeatureState>['wants']> {
  const rules = dueRules(o);
  return (state, { at, key, metres }, nowMs) => {
    const rule = rules.get(at);
    const due = rule && dueRow(state, rule, JSON.parse(key) as Value, Infinity);
    if (rule === undefined || due === undefined) return { metres, max: NEAR_MAX, named: [] };
    return wantedBy(rule.options.at, rule, { ...state.reading, now: nowMs }, due.row);
  };
}
