// Replays one piece of a log, and collects the outside work that follows a restored moment.
//
// `find-lost-work.ts` calls it. These entries may be the reason for the restore, so a rule in them may never return.
import { momentOfEntry, momentOfState, timeOfMoment } from '../../base/moment.ts';
import type { StoredState } from '../../runtime/stored-log.ts';
import { formerSagas } from '../sagas/outside-key.ts';
import type { LostWorkCollector } from './lost-work.ts';
import { openPastLog, type PastRules, replay } from './past-log.ts';
import { WorkWatch } from './work-watch.ts';

/** The caller can give up after each slice. */
const SLICE_ENTRIES = 500;

export interface WorkReplay {
  readonly rules: PastRules;
  readonly log: number;
  /** The world went back to this moment. */
  readonly moment: number;
  /** Says whether the piece's timeline began before that moment. */
  readonly hasMoment: boolean;
  readonly collector: LostWorkCollector;
  /** Runs a slice of entries. Returns `false` if it didn't, or if a rule hung. */
  runSlice(work: () => void): Promise<boolean>;
}

/** Tells the collector which times it has seen. Throws if the state or its code can't be read. */
export async function replayWork({ snapshot, entries }: StoredState, o: WorkReplay): Promise<void> {
  const { rules, log, moment, collector } = o;
  const isBaseLater = momentOfState(snapshot) >= moment;
  const first = isBaseLater ? 0 : entries.findIndex((entry) => momentOfEntry(entry) >= moment);
  if (first < 0) return;
  const later = entries.slice(first);
  const beginMs = (isBaseLater ? snapshot : later[0])?.timeMs ?? 0;
  const fromMs = !isBaseLater && o.hasMoment ? timeOfMoment(moment) : beginMs;
  // Most restores go to the newest moment, where little follows.
  if (!isBaseLater && later.every(({ kind }) => kind !== 'command'))
    return collector.saw(log, { fromMs, toMs: later.at(-1)?.timeMs ?? fromMs });
  const past = openPastLog(rules, log, { snapshot, entries: [] });
  let toMs: number | undefined;
  try {
    for (let at = 0; at < first; at += SLICE_ENTRIES) {
      const stored = { snapshot: undefined, entries: entries.slice(at, Math.min(first, at + SLICE_ENTRIES)) };
      if (!(await o.runSlice(() => replay(past.machine, { stored, isRegion: false })))) return;
    }
    const keys = { former: formerSagas(rules.code), restoredMs: rules.topology.rewind?.restoredMs };
    // Work that is open in a later base may have started in a gap.
    const watch = new WorkWatch(past, { ...keys, report: (work) => collector.add(work) }, isBaseLater);
    toMs = fromMs;
    for (let at = 0; at < later.length;) {
      const hasRun = await o.runSlice(() => {
        for (const entry of later.slice(at, at + SLICE_ENTRIES)) {
          const isCostly = watch.apply(entry);
          [at, toMs] = [at + 1, entry.timeMs];
          if (isCostly) return;
        }
        watch.look();
      });
      if (!hasRun) return;
    }
    watch.look();
  } finally {
    if (toMs !== undefined) collector.saw(log, { fromMs, toMs });
    past.machine.former()?.close();
  }
}
