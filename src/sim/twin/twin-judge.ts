// Judges the record of a divided world: a whole world must do the same when it runs the same rules in the same order.
//
// `simulate/game.ts` calls it at the end of a twin test. Two free runs would differ in IDs, random numbers and timing.
// So the whole world takes those from the divided one, and the three lines check the order apart.
import { InvalidInputError } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import { decodeCommand, decodeReply } from '../../wire/calls/command.ts';
import { NEW_SECRET } from '../../world/core/chance.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { editsIn } from '../../world/personal/edit-rows.ts';
import { readable } from '../../world/core/replies.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { describeValue } from '../simulate/story.ts';
import { CallLine } from './call-line.ts';
import { type Effects, firstDifference, type SentEvent, textOf } from './effects.ts';
import { EventLine } from './event-line.ts';
import { hasGameRules } from './feature-roles.ts';
import { differingRows } from './final-rows.ts';
import { LogFamily, type TwinWorld } from './log-family.ts';
import type { Moment, RecordedCall, RecordedEntry } from './play-record.ts';
import { RuleCounts } from './rule-counts.ts';
import { type Draw, noChoices, type Rule, type RuleContext, type RuleRun } from './rule-run.ts';
import type { Contrast, TwinDifference, TwinReport } from './twin-report.ts';

/** `accepted` names the rules that may differ. */
export function judgeTwin(world: TwinWorld, moments: readonly Moment[], accepted: readonly string[]): TwinReport {
  return new TwinJudge(world, accepted).judge(moments);
}

class TwinJudge {
  readonly #world: TwinWorld;
  readonly #acceptedRules: Set<string>;
  readonly #families: readonly LogFamily[];
  readonly #counts: RuleCounts;
  readonly #calls = new CallLine();
  readonly #events = new EventLine();
  readonly #players = new Set<number>();
  /** Has the random numbers of the first try of each work that isn't decided yet. */
  readonly #firstDraws = new Map<string, readonly Draw[]>();
  readonly #accepted = new Map<string, TwinDifference>();
  #difference: TwinDifference | null = null;
  /** The two worlds have different states, so further differences would mean nothing. */
  #hasParted = false;
  /** Has the rows that differed each time that the world rested. */
  #differingRows: readonly TwinDifference[] | undefined;
  #nowMs = 0;
  #stoppedMs = 0;

  constructor(world: TwinWorld, accepted: readonly string[]) {
    this.#world = world;
    this.#acceptedRules = new Set(accepted);
    this.#families = LogFamily.allOf(world);
    this.#counts = new RuleCounts(world.features);
  }

  judge(moments: readonly Moment[]): TwinReport {
    const stop = moments.findLast(({ kind }) => kind === 'stopped');
    for (const moment of moments) {
      if (moment.kind === 'entry') this.#apply(moment.entry);
      else if (this.#hasParted) continue;
      else if (moment.kind === 'asked') this.#asked(moment.call);
      else if (moment.kind === 'answered') this.#answered(moment.call);
      else if (moment === stop) [this.#events.hasStopped, this.#stoppedMs] = [true, this.#nowMs];
      else if (this.#events.hasStopped) this.#rested();
    }
    const lost = [...this.#events.lost(), ...this.#families.flatMap(({ timers }) => timers.lost(this.#stoppedMs))];
    for (const difference of [...lost, ...(this.#differingRows ?? [])]) this.#differs(difference);
    const accepted = [...this.#accepted.values()];
    return { difference: this.#difference, accepted, isComplete: !this.#hasParted, rules: this.#counts.all };
  }

  #apply(entry: RecordedEntry): void {
    this.#nowMs = Math.max(this.#nowMs, entry.timeMs);
    this.#calls.advance(entry.log, entry.timeMs);
    const family = this.#familyOf(entry.log);
    const { applied, tries = [] } = family?.logs.get(entry.log)?.apply(entry) ?? {};
    if (family === undefined || applied === undefined) return;
    for (const run of tries) if (run.isDecided && run.kind !== 'upkeep') this.#counts.add(run, family);
    if (this.#hasParted) return;
    const command = readable(entry.command, decodeCommand);
    if (command !== undefined && family.isEconomy && applied.isUndone !== true) this.#calls.arrived(command, entry.log);
    for (const work of family.logs.get(entry.log)?.lateDraws ?? []) this.#calls.leftLine(work);
    if (tries.length > 0) family.timers.advance(entry.timeMs);
    const edits = command && editsIn(command);
    const isLate = ({ kind }: RuleRun): boolean => edits !== undefined && kind === 'query';
    for (const run of tries) if (!isLate(run)) this.#tried(run, family);
    if (edits !== undefined && decodeReply(applied.reply).kind === 'done') family.whole.edit(edits);
    for (const run of tries.filter(isLate)) this.#tried(run, family);
    for (const late of applied.late ?? []) if (late.isUndone) this.#calls.undone(late);
    if (command?.call === NEW_SECRET) this.#calls.renewedSecret(entry.log);
  }

  #tried(run: RuleRun, family: LogFamily): void {
    if (this.#hasParted) return;
    if (run.isPerZone === true && !family.isEconomy) this.#acceptedRules.add(run.name);
    this.#ruleDiffers(run, this.#otherDraws(run, family));
    if (!run.isDecided) return;
    if (run.kind === 'upkeep') return family.whole.adopt(run.effects.rows);
    if (run.context.player > 0) this.#players.add(run.context.player);
    if (run.kind === 'command' || run.kind === 'request')
      this.#ruleDiffers(run, this.#calls.decided(run, family.number));
    if (run.kind === 'event') this.#ruleDiffers(run, this.#events.taken(run, family.number, family.isEconomy));
    this.#noteEvents(run);
    if (family.whole.partNamed(run.feature) === undefined) return;
    this.#repeat(run, family);
    if (family.isEconomy && run.kind !== 'query') this.#calls.tryOut();
  }

  #repeat(run: RuleRun, { whole, timers }: LogFamily): void {
    const canUndo = whole.canUndo(run.feature);
    if (run.effects.decision === undefined && !canUndo) return;
    this.#ruleDiffers(run, timers.runs(run));
    const effects = whole.repeat(run);
    this.#ruleDiffers(run, timers.overtaken(run, effects));
    // Each shard does a part of such a feature's due work, and the whole log does all of it at once.
    const isPart = run.kind === 'due-work' && whole.partNamed(run.feature)?.feature.isSharded === true;
    const contrast =
      isPart || isOthersOffer(run, effects) ? undefined : firstDifference(run.effects, effects, this.#delivered);
    this.#ruleDiffers(run, contrast);
    if (contrast === undefined || run.kind === 'query') return whole.keep();
    // After an accepted difference, the whole world follows the divided one. It can do that only with rows.
    this.#hasParted ||= !canUndo || run.effects.goods.length > 0;
    whole.takeBack();
    if (!this.#hasParted) this.#hasParted = !succeeds(() => whole.adopt(run.effects.rows));
  }

  readonly #delivered = (events: readonly SentEvent[]): readonly SentEvent[] =>
    events.flatMap((event): readonly SentEvent[] => this.#familyOf(event.to)?.deliveries(event) ?? [event]);

  #noteEvents({ effects, log: from }: RuleRun): void {
    const deliveries = effects.events.flatMap((event) => this.#familyOf(event.to)?.deliveries(event) ?? []);
    for (const { name, value, to, feature, taker } of deliveries) {
      if (taker.event.isShared === true && isOwnFeature(feature) && hasGameRules(feature))
        this.#events.sent({ name, value, from, owner: taker.ownerOf?.(JSON.parse(value)) }, to, feature.name);
    }
  }

  /** A world that draws anew for each try favours the numbers with which a rule needs no other log. */
  #otherDraws(run: RuleRun, family: LogFamily): Contrast | undefined {
    const { draws } = run.choices;
    const work = draws.length > 0 || this.#firstDraws.size > 0 ? this.#workOf(run, family) : undefined;
    if (work === undefined) return undefined;
    const id = `${family.number} ${run.name} ${work}`;
    const first = this.#firstDraws.get(id) ?? draws;
    if (!run.isDecided) return void (first.length > 0 && this.#firstDraws.set(id, first));
    this.#firstDraws.delete(id);
    const place = draws.findIndex(
      ({ min, max, value }, at) => first[at]?.min === min && first[at].max === max && first[at].value !== value,
    );
    if (place < 0) return undefined;
    return {
      kind: 'random',
      divided: `a later try draws ${draws[place]?.value}`,
      whole: `it draws ${first[place]?.value}`,
    };
  }

  /** Returns a name that all tries of the same work share, and no other work of that rule. */
  #workOf(run: RuleRun, family: LogFamily): string | undefined {
    if (run.kind === 'timer') return `${run.due?.key} ${run.due?.forMs}`;
    if (run.kind === 'event') return this.#events.countOf(run, family.number) === 1 ? textOf(run.args) : undefined;
    if (run.kind !== 'command' && run.kind !== 'request') return undefined;
    const { session, number } = nestedContextOf(run.context);
    if (session === 0) return undefined;
    const secret = family.isEconomy && run.kind === 'command' ? this.#calls.secretOf({ session, number }, run.log) : '';
    return `${session}.${number} ${secret}`;
  }

  #asked(recorded: RecordedCall): void {
    const { whole, isEconomy } = this.#families.find((each) => each.whole.features.command(recorded.call)) ?? {};
    const { part, call } = whole?.features.command(recorded.call) ?? {};
    if (whole === undefined || part === undefined || call?.by !== 'player' || !hasGameRules(part.feature)) return;
    let args: unknown;
    // A gateway refuses wrong arguments at any size.
    if (!succeeds(() => (args = call.args.parse(recorded.args ?? null, 'args')))) return;
    const feature = part.feature.name;
    const run: Rule['run'] = (state, context) => call.apply(state, structuredClone(args), context);
    const tryOut = (): Effects => {
      const context = {
        player: playerId(recorded.player),
        nowMs: this.#nowMs,
        order: Number.MAX_SAFE_INTEGER,
      } as RuleContext;
      const effects = whole.repeat({
        kind: 'command',
        feature,
        run,
        context,
        surroundings: new Map(),
        choices: noChoices(),
      });
      whole.takeBack();
      return effects;
    };
    this.#calls.asked(recorded, {
      ...recorded,
      args,
      tryOut: isEconomy && whole.canUndo(feature) ? tryOut : undefined,
    });
  }

  #answered(call: RecordedCall): void {
    const contrast = this.#calls.answered(call);
    const where = `for player ${call.player} with ${describeValue(call.args) || 'no arguments'}`;
    if (contrast !== undefined) this.#differs({ rule: call.call, where, ...contrast });
  }

  #rested(): void {
    if (this.#differingRows?.length === 0) return;
    // An undivided log has no whole log to compare with.
    const divided = this.#families.filter(({ logs }) => logs.size > 1);
    const now = divided.flatMap(({ whole, logs, isEconomy }) =>
      differingRows(
        whole.features.all,
        [...logs.values()].map(({ parts }) => parts),
        isEconomy ? this.#players : [],
      ),
    );
    const before = new Set((this.#differingRows ?? now).map(({ rule, where }) => `${rule} ${where}`));
    this.#differingRows = now.filter(({ rule, where }) => before.has(`${rule} ${where}`));
  }

  #ruleDiffers({ name: rule, log, args, due, context }: RuleRun, contrast: Contrast | undefined): void {
    if (contrast === undefined) return;
    const { groups, regions } = this.#world.topology;
    const given = args ?? due?.row;
    const words = [
      `in ${[...groups, ...regions].find(({ number }) => number === log)?.name}`,
      ...(context.player > 0 ? [`for player ${context.player}`] : []),
      ...(given === undefined ? [] : [`with ${describeValue(given)}`]),
    ];
    this.#differs({ rule, where: words.join(' '), ...contrast });
  }

  #differs(difference: TwinDifference): void {
    if (this.#hasParted) return;
    if (!this.#acceptedRules.has(difference.rule)) [this.#difference, this.#hasParted] = [difference, true];
    else if (!this.#accepted.has(difference.rule)) this.#accepted.set(difference.rule, difference);
  }

  #familyOf(log: number): LogFamily | undefined {
    return this.#families.find(({ logs }) => logs.has(log));
  }
}

/** Only the homes of its two players know an offer. Any other shard can't tell it from one that has ended. */
function isOthersOffer({ feature, effects }: RuleRun, whole: Effects): boolean {
  return (
    feature === 'trade' && effects.answer === 'rejected: no-such-offer' && whole.answer === 'rejected: not-for-you'
  );
}

/** Returns false if the work refuses its input. */
function succeeds(work: () => unknown): boolean {
  try {
    work();
    return true;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return false;
    throw cause;
  }
}
