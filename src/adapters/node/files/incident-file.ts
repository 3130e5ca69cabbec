// Keeps a node's latest errors and slow calls in one small file, for the console's charts.
//
// Players can make a call throw as often as they like. So a note changes only memory, within fixed limits, and the
// thread pool writes the file at most once a second. Nothing is synced: a crash costs the last second.
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DAY_MS, dayOf } from '../../../wire/accounts/attendance-calls.ts';
import { isListOf, isObject } from '../../../wire/json-checks.ts';
import {
  ERROR_KEPT_MS,
  type Incident,
  INCIDENT_DAYS,
  INCIDENT_RULES_MAX,
  INCIDENTS_MAX,
  type IncidentSource,
  type NotedIncident,
  PLAYER_INCIDENTS_MAX,
  type RuleIncidents,
} from '../../../wire/status/incidents.ts';
import { KEPT_MS as CALL_KEPT_MS } from './failed-calls.ts';
import { readJson } from './process-files.ts';

const FILE = 'incidents.json';
/** The limits of `incidents.ts` keep the file below 2 MB. */
const FILE_BYTES_MAX: number = 8 * 1024 * 1024;
const WRITE_AFTER_MS = 1_000;
const SWEEP_EVERY_MS = 3_600_000;

interface KeptRule extends IncidentSource {
  error: string | undefined;
  readonly days: Map<number, number>;
  latest: Incident[];
  /** A node that starts runs its latest entries again. Those up to this time are counted already. */
  readonly countedUpToMs: number;
}

export class IncidentBook {
  /** The rule with the oldest incident comes first. */
  readonly #rules = new Map<string, KeptRule>();

  constructor(kept: readonly RuleIncidents[] = []) {
    for (const { error, days, latest, ...source } of kept) {
      const countedUpToMs = source.isEntry ? (latest.at(-1)?.atMs ?? 0) : 0;
      this.#rules.set(keyOf(source), { ...source, error, days: new Map(days), latest: [...latest], countedUpToMs });
    }
  }

  note({ kind, rule, log, isEntry, error, ...incident }: NotedIncident): void {
    const source = { kind, rule, log, isEntry };
    const key = keyOf(source);
    const kept = this.#rules.get(key) ?? this.#add(source);
    if (incident.atMs <= kept.countedUpToMs) return;
    this.#rules.delete(key);
    this.#rules.set(key, kept);
    const { days, latest } = kept;
    const day = dayOf(incident.atMs);
    days.set(day, (days.get(day) ?? 0) + 1);
    kept.error = error ?? kept.error;
    latest.push(incident);
    const own = latest.filter(({ player }) => player === incident.player);
    if (own.length > PLAYER_INCIDENTS_MAX) dropOneOf(own, latest);
    else if (latest.length > INCIDENTS_MAX) dropOneOf(latest, latest);
  }

  /** Removes the days, messages and replays that are too old, and returns whether the file must lose any. */
  sweep(nowMs: number): boolean {
    const firstDay = dayOf(nowMs) - INCIDENT_DAYS + 1;
    let hasChanged = false;
    for (const [key, kept] of this.#rules) {
      for (const day of kept.days.keys()) if (day < firstDay) hasChanged = kept.days.delete(day);
      kept.latest = kept.latest.filter(({ atMs }) => atMs >= firstDay * DAY_MS);
      if (!kept.isEntry) kept.latest = kept.latest.map((each) => withoutGoneReplay(each, nowMs));
      if (kept.error !== undefined && (kept.latest.at(-1)?.atMs ?? 0) < nowMs - ERROR_KEPT_MS)
        [kept.error, hasChanged] = [undefined, true];
      if (kept.days.size === 0) this.#rules.delete(key);
    }
    return hasChanged;
  }

  list(): readonly RuleIncidents[] {
    return Array.from(this.#rules.values(), ({ countedUpToMs: _, days, ...kept }) => ({ ...kept, days: [...days] }));
  }

  #add(source: IncidentSource): KeptRule {
    const alike = [...this.#rules].filter(([, { kind }]) => kind === source.kind);
    if (alike.length >= INCIDENT_RULES_MAX) this.#rules.delete(alike[0]?.[0] ?? '');
    return { ...source, error: undefined, days: new Map(), latest: [], countedUpToMs: 0 };
  }
}

/** No log has a query, and the node's own copy of it goes after a while. */
function withoutGoneReplay(incident: Incident, nowMs: number): Incident {
  return incident.atMs < nowMs - CALL_KEPT_MS ? { ...incident, replay: undefined } : incident;
}

/** Drops the oldest one that can't be replayed, or else the oldest. The newest always stays. */
function dropOneOf(among: readonly Incident[], latest: Incident[]): void {
  const dropped = among.slice(0, -1).find(({ replay }) => replay === undefined) ?? among[0];
  if (dropped !== undefined) latest.splice(latest.indexOf(dropped), 1);
}

function keyOf({ kind, rule, log, isEntry }: IncidentSource): string {
  return `${kind} ${log} ${isEntry} ${rule}`;
}

/** Returns the function that notes an incident. It never throws: `failed` hears why the file wasn't written. */
export function openIncidents(nodeFolder: string, failed: (cause: unknown) => void): (noted: NotedIncident) => void {
  const book = new IncidentBook(storedIn(nodeFolder));
  const file = join(nodeFolder, FILE);
  let [isWaiting, hasChanged] = [false, false];
  const write = async (): Promise<void> => {
    hasChanged = false;
    book.sweep(Date.now());
    await writeFile(`${file}.tmp`, JSON.stringify(book.list()), { mode: 0o600 });
    await rename(`${file}.tmp`, file);
  };
  const changed = (): void => {
    hasChanged = true;
    if (isWaiting) return;
    isWaiting = true;
    const written = (): void => {
      isWaiting = false;
      if (hasChanged) changed();
    };
    setTimeout(() => void write().catch(failed).finally(written), WRITE_AFTER_MS).unref();
  };
  const sweep = (): void => void (book.sweep(Date.now()) && changed());
  sweep();
  setInterval(sweep, SWEEP_EVERY_MS).unref();
  return (noted) => {
    book.note(noted);
    changed();
  };
}

/** Returns a node's incidents of the last days. The node may be running or stopped. */
export function readIncidents(nodeFolder: string, nowMs: number): readonly RuleIncidents[] {
  const book = new IncidentBook(storedIn(nodeFolder));
  book.sweep(nowMs);
  return book.list();
}

/** A power cut may leave the file empty or cut off. The node then begins a new one. */
function storedIn(nodeFolder: string): readonly RuleIncidents[] {
  const file = readJson(nodeFolder, FILE, FILE_BYTES_MAX);
  const isRule = (each: unknown): boolean =>
    isObject(each) && isListOf(each['days'], Array.isArray) && isListOf(each['latest'], isObject);
  return file.kind === 'json' && isListOf(file.value, isRule) ? (file.value as readonly RuleIncidents[]) : [];
}
