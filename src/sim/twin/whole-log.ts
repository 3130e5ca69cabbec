// Holds the states of an undivided economy or region, and repeats the divided world's rules on them.
//
// `twin-judge.ts` has one for all shards, and one for each region with its zones. It starts no work by itself: a timer
// or an event handler runs when the divided world has decided it.
import { type Decision, invariant } from '../../base/errors.ts';
import type { RowEdit } from '../../wire/personal.ts';
import { onlyThese } from '../../world/core/feature-versions.ts';
import type { Feature, Surroundings } from '../../world/core/feature.ts';
import { ItemLedger } from '../../world/ledger/item-ledger.ts';
import { type Holder, Ledger } from '../../world/ledger/ledger.ts';
import type { FeaturesService } from '../../world/core/log-features.ts';
import { Plots } from '../../world/maps/plots.ts';
import type { NestedCommandContext } from '../../world/core/nested-context.ts';
import { editRow, holderOf } from '../../world/personal/edit-rows.ts';
import { RETIRED } from '../../world/personal/find-rows.ts';
import { REVISION, type RevisionService } from '../../world/core/revision.ts';
import type { RunningFeature, RunningFeatures } from '../../world/core/running-features.ts';
import type { RewindService } from '../../world/rewinds/lost-numbers.ts';
import type { Table } from '../../world/tables/table.ts';
import type { UndoLog } from '../../world/tables/undo-log.ts';
import { type Effects, EffectWatch, noEffects, type WrittenRow } from './effects.ts';
import { isAuthored, surroundingTables, writtenTables } from './feature-roles.ts';
import { intercept } from './intercept.ts';
import { chanceBy, type Choices, noChoices, type RuleContext, type RuleRun } from './rule-run.ts';
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import type { SanctionsService } from '../../world/core/player-status.ts';
import type { SanctionList } from '../../world/core/sanctions.ts';
import { foundedFeatures } from '../../world/changes/next-features.ts';
import { withServices } from '../../world/core/engine-services.ts';
import type { ResidentsService } from '../../world/division/home-hooks.ts';

/** A rule that makes more rows than its divided run gets IDs from here on, which no log of a test reaches. */
const SPARE_IDS = 1_000_000;

type Services = RevisionService & RewindService & FeaturesService & SanctionsService & ResidentsService;

export type Repeated = Pick<RuleRun, 'kind' | 'feature' | 'run' | 'context' | 'surroundings' | 'choices'>;

export class WholeLog {
  readonly features: RunningFeatures;
  readonly tables: ReadonlyMap<string, Table>;
  readonly #here: Surroundings;
  readonly #watch = new EffectWatch();
  readonly #undoLogs: readonly UndoLog[];
  /** Has the rows that each surrounding table got last, until a rule changes that table. */
  readonly #given = new Map<string, readonly object[]>();
  #left: Choices = noChoices();
  #inner: Decision<unknown> | undefined;

  constructor(features: readonly Feature[], { shard: _shard, hub: _hub, ...here }: Surroundings) {
    this.features = foundedFeatures(onlyThese(features), here.number);
    const { all } = this.features;
    const sanctions = all.find(({ feature }) => feature.stockName === SANCTIONS)?.state as SanctionList | undefined;
    this.#here = withServices<Surroundings, Services>(here, {
      revision: () => REVISION,
      rewoundMs: () => this.#left.rewoundMs ?? 0,
      features: () => all,
      sanctions: () => sanctions,
      residents: () => this.#left.realm,
      knownRealms: () => this.#left.knownRealms,
      realmOf: (player) => this.#left.playerRealms?.get(player),
    });
    this.tables = new Map(all.flatMap(writtenTables).map((table) => [table.name, table]));
    this.#undoLogs = [...new Set(all.flatMap((part) => undoLogOf(part) ?? []))];
    for (const table of this.tables.values()) this.#watch.follow(table);
    for (const { state } of all) this.#takeChoices(state);
  }

  partNamed(name: string): RunningFeature | undefined {
    return this.features.all.find(({ feature }) => feature.name === name);
  }

  /** Returns whether `takeBack` works for the rules of this feature. */
  canUndo(name: string): boolean {
    const part = this.partNamed(name);
    return part !== undefined && undoLogOf(part) !== undefined;
  }

  /** Runs the rule. Call `keep` or `takeBack` afterwards. */
  repeat({ kind, feature, run, context, surroundings, choices }: Repeated): Effects {
    this.#surround(surroundings);
    const { draws, ids, items, instances } = choices;
    this.#left = {
      ...choices,
      draws: [...draws],
      ids: [...ids],
      items: [...items],
      instances: [...instances],
      channels: [...choices.channels],
    };
    this.#inner = undefined;
    const effects = noEffects();
    this.#watch.run(effects, () => {
      const decision = run(this.partNamed(feature)?.state, this.#watch.heard(this.#contextLike(context)));
      return kind === 'event' ? (this.#inner ?? decision) : decision;
    });
    if (effects.decision === undefined) this.takeBack();
    return effects;
  }

  keep(): void {
    for (const part of this.features.all) {
      if ((undoLogOf(part)?.mark() ?? 0) === 0) continue;
      for (const { name } of surroundingTables([part])) this.#given.delete(name);
    }
    this.#commit();
    this.#watch.ledger?.takeMoves();
  }

  takeBack(): void {
    for (const log of this.#undoLogs) log.undo();
  }

  /** Takes over changes of the divided world without a rule. */
  adopt(rows: readonly WrittenRow[]): void {
    for (const { table, key, row } of rows) {
      if (row === undefined) this.tables.get(table)?.delete(key);
      else this.tables.get(table)?.put(row as never);
    }
    this.keep();
  }

  edit(edits: readonly RowEdit[]): void {
    for (const given of edits) {
      // A feature that the divided world has removed still runs here.
      const edit = given.of.startsWith(RETIRED) ? { ...given, of: given.of.slice(RETIRED.length) } : given;
      const part = holderOf(this.features.all, edit);
      if (part !== undefined) editRow(part, edit, this.#here.name);
    }
    this.keep();
  }

  #commit(): void {
    for (const log of this.#undoLogs) log.commit();
  }

  #surround(surroundings: RuleRun['surroundings']): void {
    for (const table of surroundingTables(this.features.all)) {
      const [rows, given] = [surroundings.get(table.name), this.#given.get(table.name)];
      if (rows === undefined || (rows.length === given?.length && rows.every((row, at) => row === given[at]))) continue;
      for (const row of [...table]) table.delete(table.keyOf(row));
      for (const row of rows) table.put(row as never);
      this.#given.set(table.name, rows);
    }
    this.#commit();
  }

  #contextLike(context: RuleContext & { readonly within?: NestedCommandContext }): RuleContext {
    const ignore = (): void => {};
    const within: Partial<NestedCommandContext> = {
      session: context.within?.session ?? 0,
      number: context.within?.number ?? 0,
      sends: ignore,
      moved: () => 0,
      nameMoves: ignore,
      collectDebts: ignore,
      emitSurely: ignore,
      failed: ignore,
      commandsNamed: () => [],
      changed: () => this.#undoLogs.reduce((sum, { size }) => sum + size, 0),
      restrictionOf: (owner) => this.#left.restrictions.get(owner),
      mark: () => {
        const marks = this.#undoLogs.map((log) => log.mark());
        return () => this.#undoLogs.forEach((log, at) => log.undo(marks[at]));
      },
    };
    const chance = chanceBy((min, max) => Math.min(max, Math.max(min, this.#left.draws.shift()?.value ?? min)));
    const own = { here: this.#here, chance, tell: ignore, tellRegion: ignore, emit: () => true, within };
    return { ...context, ...own };
  }

  #takeChoices(state: unknown): void {
    if (state instanceof Ledger && state !== this.#watch.ledger) {
      this.#watch.ledger = state;
      intercept(state, 'mintItem', (mint, _kind, owner) =>
        mintAs(state, { id: this.#left.items.shift(), owner, mint }),
      );
    } else if (state instanceof Plots) {
      intercept(state.copies, 'addInstance', (add, blueprint, nowMs) => {
        if (this.#left.instances.length === 0) return add();
        const row = this.#left.instances.shift();
        return row && state.register.addReserved(blueprint, row, nowMs);
      });
      if (state.channels === undefined) return;
      intercept(state.channels, 'targetOf', (choose, ...[map, , { nowMs }]) => {
        const id = this.#left.channels.shift();
        if (id === undefined || !map.isOriginal) return choose();
        if (state.register.open(id) === undefined) state.instances.open(map.blueprint, nowMs, {});
        const chosen = state.register.open(id);
        return chosen?.name === map.name ? chosen : choose();
      });
    } else if (isAuthored(state)) {
      state.call.tap = {
        due() {},
        id: (id) => this.#left.ids.shift() ?? SPARE_IDS + id,
        run: (_entry, _options, _work, proceed) => (this.#inner = proceed()),
      };
    }
  }
}

function undoLogOf({ feature, state }: RunningFeature): UndoLog | undefined {
  return feature.undoLog?.(state) ?? feature.faultUndoLog?.(state);
}

type Item = ReturnType<Ledger['mintItem']>;

/** Mints an item, and then gives it the number that it has in the divided world. */
function mintAs(ledger: Ledger, o: { readonly id: number | undefined; readonly owner: Holder; mint(): Item }): Item {
  const { id, owner } = o;
  const mark = ledger.undoLog.mark();
  const minted = o.mint();
  if (id === undefined || id === minted.id) return minted;
  invariant(!ledger.isHere(id), `item ${id} is minted once`);
  const items = ledger instanceof ItemLedger ? ledger.packed([minted.id]) : ledger.told([minted.id]);
  ledger.undoLog.undo(mark);
  ledger.admit(owner, { gold: 0, items: items.map((item) => ({ ...item, id })) });
  return ledger.item(id) as Item;
}
