// Works out the age of the continuous backup from the nodes' reports.
//
// `watch.ts` and `backup --to` each have one. A moment counts once the bucket has it for every log, and for most copies
// of the CRDT store. The watch remembers the reports, so the age keeps growing while nobody uploads a log.
// As in the bucket's catalog, a realm that is far behind doesn't hold the others back.
import { timeOfMoment } from '../../base/moment.ts';
import { majority } from '../../base/quorum.ts';
import { shippingNodes } from '../../services/backup/moment-relay.ts';
import { monthlyWrites } from '../../services/backup/pace.ts';
import { lagMsOf } from '../../services/backup/restorable.ts';
import { uploadGroups } from '../../services/backup/shared-uploads.ts';
import { timelineOf } from '../../services/backup/timeline.ts';
import { DEFAULT_LOSS_MS } from '../../services/topology/backup-plan.ts';
import { nodesOfRealm, realmHolding, realmOfNode } from '../../services/topology/realms.ts';
import { STORE_NAME, storeCopies } from '../../services/topology/store-plan.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import type { BackupView, TroubleView } from '../../wire/status/world-view.ts';
import { formatDuration, formatLongSpan } from '../core/duration.ts';
import { type Line, piece } from '../core/lines.ts';
import { timeText } from '../core/past-time.ts';
import { listed } from '../../base/listed.ts';

/** A healthy backup is younger than its loss. A failover between two of a supervisor's rare polls can look like more. */
const MARGIN_MS = 20_000;
const LOGS_NAMED_MAX = 5;

type Report = Pick<NodeStatus, 'node' | 'backup' | 'isBackupEncrypted'> & {
  readonly store?: unknown;
};

interface RealmMoment {
  readonly realm: string;
  /** It's 0 if no report has told it. */
  readonly moment: number;
  /** The realm is opening, so the last sweep may have come before it. */
  readonly isNew: boolean;
  /** Says whether any of its nodes has answered. */
  readonly isHeard: boolean;
}

export class BackupWatch {
  #timeline: string | undefined;
  #sinceMs: number | undefined;
  /** The newest stored moment of each log by its name, and of each copy of the store by its node. */
  readonly #moments = new Map<string | number, number>();
  /** No moment up to this one counts, because some log's first state is too late for it. */
  #baseMoment = 0;
  #newest = 0;
  /** An earlier report had this marker. A log that rests at a lower one has missed it, and holds the backup up. */
  #highestMarker = 0;
  #hasStore = false;

  /** `nowMs` is the Unix time of the reports. Returns `undefined` while the backup is off. */
  see(topology: Topology, statuses: readonly Report[], nowMs: number): BackupView | undefined {
    const { backup, groups, regions } = topology;
    const timeline = timelineOf(topology);
    // After the clock was set back, the remembered moments would hide a stalled backup.
    const isAhead = timeOfMoment(Math.max(this.#newest, this.#baseMoment)) > nowMs;
    if (backup === undefined || timeline !== this.#timeline || isAhead) {
      [this.#timeline, this.#sinceMs, this.#newest, this.#hasStore] = [timeline, undefined, 0, false];
      this.#moments.clear();
      [this.#baseMoment, this.#highestMarker] = [0, 0];
    }
    if (backup === undefined) return undefined;
    const sinceMs = (this.#sinceMs ??= nowMs);
    this.#hasStore ||= statuses.some(({ store }) => store !== undefined);
    const reports = statuses.filter((status) => timeline !== undefined && status.backup?.timeline === timeline);
    for (const report of reports) this.#note(report);
    for (const { moment, restsAt = moment } of reports.flatMap((report) => report.backup?.logs ?? []))
      this.#highestMarker = Math.max(this.#highestMarker, restsAt);
    const logs = [...groups, ...regions].map(({ name }) => ({ name, moment: this.#moments.get(name) ?? 0 }));
    if (this.#hasStore) logs.push({ name: STORE_NAME, moment: this.#momentOfStore(topology) });
    // A new log has no moment yet, and the earlier moments don't need it.
    const realms = this.#realmMoments(topology, statuses);
    const behind = realmsBehind(realms, reports, lagMsOf(topology));
    const counted = behind.length === 0 ? logs : realms.filter((realm) => !behind.includes(realm));
    const shared = Math.min(...counted.map(({ moment }) => moment));
    if (shared > this.#baseMoment) this.#newest = Math.max(this.#newest, shared);
    const newestAtMs = this.#newest === 0 ? undefined : timeOfMoment(this.#newest);
    const { lossMs = DEFAULT_LOSS_MS } = backup;
    const behindMs = lossMs + MARGIN_MS;
    // A failover between two polls makes a healthy realm look some seconds behind.
    const named = behind
      .filter(({ moment, isHeard }) => nowMs - (moment === 0 && isHeard ? sinceMs : timeOfMoment(moment)) > behindMs)
      .map(({ realm, moment }) => ({ realm, ...(moment > 0 && { newestAtMs: timeOfMoment(moment) }) }));
    const copies = this.#hasStore ? storeCopies(topology).length : 0;
    const nodes = shippingNodes(topology).length;
    const carriers = uploadGroups(topology).length;
    const size = { nodes, carriers, logs: groups.length + regions.length, storeCopies: copies };
    const [isEncrypted] = reports.flatMap(({ isBackupEncrypted }) => isBackupEncrypted ?? []);
    return {
      to: backup.to,
      keepMs: backup.keepMs,
      lossMs,
      monthlyWrites: monthlyWrites(backup, size),
      ...(isEncrypted !== undefined && { isEncrypted }),
      ...(newestAtMs !== undefined && { newestAtMs, ageMs: Math.max(0, Math.round(nowMs - newestAtMs)) }),
      ...(named.length > 0 && { realmsBehind: named }),
      isBehind: named.length > 0 || nowMs - (newestAtMs ?? sinceMs) > behindMs,
      awaited: logs.filter(({ moment }) => nowMs - timeOfMoment(moment) > behindMs).map(({ name }) => name),
      hasGap: reports.some((report) => report.backup?.hasGap === true || (report.backup?.gaps ?? 0) > 0),
    };
  }

  #note({ node, backup }: Report): void {
    for (const { log, moment: reported, restsAt = Infinity, hasBase, baseMoment = 0 } of backup?.logs ?? []) {
      const moment = restsAt < this.#highestMarker ? Math.min(restsAt, reported) : reported;
      const key = log === STORE_NAME ? node : log;
      this.#baseMoment = Math.max(this.#baseMoment, baseMoment);
      if (hasBase) this.#moments.set(key, Math.max(moment, this.#moments.get(key) ?? 0));
    }
  }

  #realmMoments(topology: Topology, statuses: readonly Report[]): readonly RealmMoment[] {
    const { groups, regions, realms = [] } = topology;
    const logs = Map.groupBy([...groups, ...regions], ({ number }) => realmHolding(topology, number));
    const heard = new Set(statuses.map(({ node }) => realmOfNode(topology, node)));
    return realms.map((realm) => {
      const moment = Math.min(...(logs.get(realm) ?? []).map(({ name }) => this.#moments.get(name) ?? 0));
      return { realm: realm.name, moment, isNew: realm.state === 'opening', isHeard: heard.has(realm) };
    });
  }

  #momentOfStore(topology: Topology): number {
    const moments = storeCopies(topology).map((node) => this.#moments.get(node) ?? 0);
    return moments.toSorted((a, b) => b - a)[majority(moments.length) - 1] ?? 0;
  }
}

/**
 * Returns the realms that a restore would take at earlier moments. The bucket may have nothing at all of a realm without
 * a reported moment. The leader of `world` knows whether it has, from its sweep.
 */
function realmsBehind(
  realms: readonly RealmMoment[],
  reports: readonly Report[],
  lagMs: number,
): readonly RealmMoment[] {
  const newest = Math.max(...realms.map(({ moment }) => moment));
  const behind = realms.filter(({ moment }) => timeOfMoment(newest - moment) > lagMs);
  const verdict = reports.find(({ backup }) => backup?.hasMoment !== undefined)?.backup?.hasMoment;
  return behind.every(({ moment, isNew, isHeard }) => moment > 0 || (!isNew && (verdict ?? !isHeard))) ? behind : [];
}

/** Names the realms that keep a new backup from its first moment, in sentences for an operator. */
export function awaitedRealms(topology: Topology, statuses: readonly Report[]): string | undefined {
  const { realms = [], lost = [] } = topology;
  if (statuses.some(({ backup }) => backup?.hasMoment === true)) return undefined;
  const down = realms.filter((realm) => {
    const own = nodesOfRealm(topology, realm).filter(({ id, isGateway }) => isGateway !== true && !lost.includes(id));
    const heard = own.filter(({ id }) => statuses.some(({ node }) => node === id));
    return own.length > 0 && heard.length < majority(own.length);
  });
  if (down.length === 0) return undefined;
  const names = listed(down.map(({ name }) => name));
  return `The backup waits for ${names}, where most nodes don't answer. A new backup needs every realm once, so it restores nothing until then.`;
}

/** Some realms may still be behind that moment. */
export function hasRecentMoment({ ageMs = Infinity, lossMs = DEFAULT_LOSS_MS }: BackupView): boolean {
  return ageMs <= lossMs + MARGIN_MS;
}

/** The nodes say what is wrong with the bucket. This says what that could cost. */
export function backupTroubles(backup: BackupView | undefined): readonly TroubleView[] {
  if (backup?.isBehind !== true) return [];
  const { newestAtMs, awaited, ageMs = 0, realmsBehind: realms = [] } = backup;
  const since = (atMs?: number): string =>
    atMs === undefined ? 'recent play' : `all play since ${new Date(atMs).toISOString()}`;
  const ofRealms = realms.map((each) => `${since(each.newestAtMs)} in the realm ${each.realm}`);
  const isOfRealms = ofRealms.length > 0 && hasRecentMoment(backup);
  // A realm that is only cut off from this machine may still reach the bucket.
  const lacks = isOfRealms
    ? `a restore may lack ${listed(ofRealms, LOGS_NAMED_MAX)}`
    : `a restore would lack ${since(newestAtMs)}`;
  const text = `${lacks}. It waits for ${listed(awaited, LOGS_NAMED_MAX)}`;
  return [{ node: 'backup', about: 'backup', text, times: 1, lastsMs: ageMs }];
}

/** Says what the backup risks and costs. */
export function costOf({ lossMs, monthlyWrites: writes }: BackupView): string | undefined {
  if (lossMs === undefined || writes === undefined) return undefined;
  const [idle, inPlay] = [writes.idle, writes.inPlay].map((count) => count.toLocaleString('en-US'));
  return `may lose ${formatLongSpan(lossMs)}, and sends ${idle} to ${inPlay} write requests a month`;
}

export function backupLines(backup: BackupView | undefined): readonly Line[] {
  if (backup === undefined) return [];
  const { to, keepMs, ageMs, isBehind, hasGap, isEncrypted, realmsBehind: realms = [] } = backup;
  const age = ageMs === undefined ? 'no recent moment yet' : `${formatDuration(ageMs)} old`;
  const [label, cost] = [piece('BACKUP  ', 'faint'), costOf(backup)];
  return [
    [label, piece(age, isBehind ? 'bad' : 'plain'), piece(`, keeps ${formatLongSpan(keepMs)} in ${to}`)],
    ...realms.map(({ realm, newestAtMs }) => {
      const rest = newestAtMs === undefined ? ': see `bluemarble backup --list`' : `, at ${timeText(newestAtMs)}`;
      return [label, piece(`the realm ${realm} is behind${rest}`, 'bad')];
    }),
    ...(cost === undefined ? [] : [[label, piece(cost, 'faint')]]),
    ...(isEncrypted === undefined ? [] : [[label, piece(isEncrypted ? 'encrypted' : 'not encrypted', 'faint')]]),
    ...(hasGap ? [[label, piece('has had a gap: see `bluemarble backup --list`', 'warning')]] : []),
  ];
}
