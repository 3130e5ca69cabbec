// A node's status as Prometheus reads it: the same figures, under names that alerts can be written for.
//
// `node.ts` hands the families to whoever asks at `/metrics`. Labels hold names, not ids. A node does not
// name itself but in `bluemarble_node_info`, since a scraper adds where it asked. What is not known has
// no sample. Names never change: `npm run reference` lists them in docs/reference/monitoring.md.
import type { NodeId } from '../../base/id.ts';
import type { BackupStatus } from '../../wire/status/backup-status.ts';
import { expositionText, type MetricFamily, type MetricSample } from '../../wire/status/exposition.ts';
import {
  type AnswerCounts,
  type ArchivedStatus,
  type CopyPlace,
  copyRoles,
  type CopyStatus,
  type GatewayStatus,
  groupRoles,
  type GroupStatus,
  type MemberStatus,
  type NodeStatus,
  type OutcomeCounts,
  loadStages,
  type RuleCost,
  type SpaceStatus,
  storeRoles,
  type StoreStatus,
} from '../../wire/status/status.ts';
import type { NodeStanding, PlacedRegion } from '../../wire/topology/placement.ts';
import { EDGES_MS } from '../gateway/answer-times.ts';
import { lossesOf, lostEntries } from '../placement/placed-copy.ts';
import { findRegion } from '../topology/growth.ts';
import { findNode, type Topology } from '../topology/topology.ts';
import type { RefusedOrders } from '../../wire/status/order-counts.ts';

type Value = number | boolean | undefined;
type Row<Subject> = readonly [name: string, help: string, read: (subject: Subject) => Value];

/** What is measured, and under which labels it stands. */
interface Labelled<Subject> {
  readonly labels: MetricSample['labels'];
  readonly subject: Subject;
}

export function metricsText(status: NodeStatus, topology: Topology): string {
  const { groups, copies, spaces, store, placement, gateway, outcomes, archive = [] } = status;
  const name = (id: NodeId): string => findNode(topology, id)?.name ?? `node-${id}`;
  const regionName = (number: number): string => findRegion(topology, number)?.name ?? `region-${number}`;
  const placed = (placement?.regions ?? []).map((region) => ({
    labels: { region: regionName(region.number) },
    subject: region,
  }));
  const standings = (placement?.nodes ?? []).map((standing) => ({
    labels: { node: name(standing.node) },
    subject: standing,
  }));
  const listed = groups.some(({ role }) => role === 'leader') ? topology.nodes : [];
  return expositionText([
    ...nodeFamilies(status, topology),
    ...groupFamilies(groups, name),
    ...families(
      'gauge',
      [LISTED],
      listed.map((subject) => ({ labels: { node: subject.name }, subject })),
    ),
    ...copyFamilies(copies, name),
    ...(store === undefined ? [] : storeFamilies(store, name)),
    ...families('gauge', SPACE_GAUGES, inRegions(spaces)),
    ...families('counter', SPACE_COUNTERS, inRegions(spaces)),
    ...(gateway === undefined ? [] : gatewayFamilies(gateway, outcomes)),
    ...families('gauge', REGION_GAUGES, placed),
    primaries(placed, name),
    ...families('gauge', STANDING_GAUGES, standings),
    ...(status.backup === undefined ? [] : backupFamilies(status.backup)),
    ...families(
      'gauge',
      ARCHIVE_GAUGES,
      archive.map((subject) => ({ labels: { log: subject.log }, subject })),
    ),
  ]);
}

const INFO: Row<NodeStatus> = ['bluemarble_node_info', 'Always 1; the labels say which node this is.', () => 1];

const LISTED: Row<unknown> = ['bluemarble_topology_node', 'Always 1, for each node of the world.', () => 1];

function nodeFamilies(status: NodeStatus, topology: Topology): readonly MetricFamily[] {
  const { name, kind, world, version } = status;
  const labels = { node: name, kind, world, version };
  const rules = (status.ruleCosts ?? []).map((subject) => ({ labels: { rule: subject.rule }, subject }));
  const refused = (status.refusedOrders ?? []).map((subject) => ({
    labels: { log: logName(topology, subject.log), rule: subject.rule, reason: subject.reason },
    subject,
  }));
  return [
    ...families('gauge', [INFO], [{ labels, subject: status }]),
    ...families('gauge', NODE_GAUGES, [{ labels: {}, subject: status }]),
    ...families('counter', NODE_COUNTERS, [{ labels: {}, subject: status }]),
    ...families('gauge', RULE_GAUGES, rules),
    ...families('counter', RULE_COUNTERS, rules),
    ...families('counter', ORDER_COUNTERS, refused),
  ];
}

function logName({ groups, regions }: Topology, log: number): string {
  return [...groups, ...regions].find(({ number }) => number === log)?.name ?? `log-${log}`;
}

const ORDER_COUNTERS: readonly Row<RefusedOrders>[] = [
  ['bluemarble_orders_refused_total', "Refusals of a regional rule's orders.", ({ times }) => times],
  [
    'bluemarble_orders_unhandled_total',
    'Such refusals that reached no caller and no rule.',
    ({ unhandled }) => unhandled,
  ],
];

const RULE_GAUGES: readonly Row<RuleCost>[] = [
  ['bluemarble_rule_slow_milliseconds', 'The last slow run of a rule that `status` names.', ({ slowMs }) => slowMs],
];

const RULE_COUNTERS: readonly Row<RuleCost>[] = [
  ['bluemarble_rule_runs_total', 'Runs of the rule or query.', ({ runs }) => runs],
  ['bluemarble_rule_seconds_total', 'Time in the rule or query, from samples.', ({ totalMs }) => totalMs / 1_000],
];

const ARCHIVE_GAUGES: readonly Row<ArchivedStatus>[] = [
  ['bluemarble_archive_place', 'The last log position that the archive has.', ({ place }) => place],
  ['bluemarble_archive_lag_milliseconds', 'Age of the oldest line that the archive lacks.', ({ lagMs }) => lagMs],
];

function backupFamilies(backup: BackupStatus): readonly MetricFamily[] {
  const logs = backup.logs.map((subject) => ({ labels: { log: subject.log }, subject }));
  return [
    ...families('gauge', BACKUP_GAUGES, logs),
    ...families('counter', BACKUP_COUNTERS, [{ labels: {}, subject: backup }]),
  ];
}

const BACKUP_GAUGES: readonly Row<BackupStatus['logs'][number]>[] = [
  [
    'bluemarble_backup_timestamp_seconds',
    'The Unix time up to which the backup can restore the log, or 0 before its first state.',
    ({ moment, hasBase }) => (hasBase ? moment : 0),
  ],
];

const BACKUP_COUNTERS: readonly Row<BackupStatus>[] = [
  ['bluemarble_backup_bytes_total', 'Uploaded bytes of logs, before compression.', ({ shippedBytes }) => shippedBytes],
  ['bluemarble_backup_gaps_total', "Times that the node dropped entries which it couldn't upload.", ({ gaps }) => gaps],
];

const NODE_COUNTERS: readonly Row<NodeStatus>[] = [
  [
    'bluemarble_processor_seconds_total',
    'Processor time that the process has used.',
    ({ processorMs }) => processorMs && processorMs / 1_000,
  ],
];

const NODE_GAUGES: readonly Row<NodeStatus>[] = [
  ['bluemarble_troubles', 'Troubles that the node reports to `status`.', ({ troubles }) => troubles.length],
  [
    'bluemarble_map_revision',
    "The revision of this node's topology, or 0 until the topology is in the log.",
    ({ revision = 0 }) => revision,
  ],
  ['bluemarble_ready', '1 while the node can take players and work.', ({ ready }) => ready],
  ['bluemarble_sees_majority', '1 while the node reaches most global nodes.', ({ seesMajority }) => seesMajority],
  ['bluemarble_uptime_milliseconds', 'How long the process has been running.', ({ uptimeMs }) => uptimeMs],
  ['bluemarble_resident_bytes', 'Memory that the process occupies.', ({ residentBytes }) => residentBytes],
  ['bluemarble_audit_log_bytes', "Size of the node's audit log.", ({ auditLogBytes }) => auditLogBytes],
  ['bluemarble_disk_free_bytes', "Free space on the disk of the node's data.", ({ diskFreeBytes }) => diskFreeBytes],
  [
    'bluemarble_loop_late_max_milliseconds',
    'The longest time the event loop was late in the last ten seconds.',
    ({ loopLateMsMax }) => loopLateMsMax,
  ],
  [
    'bluemarble_peers_connected',
    'Other nodes that this one is connected to.',
    ({ peersConnected }) => peersConnected.length,
  ],
];

function groupFamilies(groups: readonly GroupStatus[], name: (id: NodeId) => string): readonly MetricFamily[] {
  const each = groups.map((subject) => ({ labels: { group: subject.group }, subject }));
  const members = groups
    .filter(({ role }) => role === 'leader')
    .flatMap((group) =>
      group.members.map((subject) => ({
        labels: { group: group.group, member: name(subject.node) },
        subject,
      })),
    );
  return [
    roles(GROUP_ROLE, groupRoles, each),
    ...families('gauge', GROUP_GAUGES, each),
    ...families('counter', GROUP_COUNTERS, each),
    ...families('gauge', MEMBER_GAUGES, members),
  ];
}

const GROUP_ROLE = ['bluemarble_group_role', '1 for the role that the node plays in the group.'] as const;
const GROUP_GAUGES: readonly Row<GroupStatus>[] = [
  [
    'bluemarble_group_has_leader',
    '1 while the node knows a leader of the group.',
    ({ leader }) => leader !== undefined,
  ],
  ['bluemarble_group_term', 'Number of the latest election.', ({ term }) => term],
  ['bluemarble_group_last_index', "The last entry of the node's log.", ({ last }) => last],
  ['bluemarble_group_commit_index', 'The last entry known to be on a majority of disks.', ({ commit }) => commit],
  ['bluemarble_group_applied_index', 'The last entry that the state holds.', ({ applied }) => applied],
  ['bluemarble_group_snapshot_index', 'The last entry in the latest checkpoint.', ({ snapshot }) => snapshot],
  ['bluemarble_group_waiting_calls', 'Calls that wait at the member.', ({ waiting }) => waiting],
];

const GROUP_COUNTERS: readonly Row<GroupStatus>[] = [
  ['bluemarble_group_reads_total', 'Queries that the member has answered.', ({ reads }) => reads],
];

const MEMBER_GAUGES: readonly Row<MemberStatus>[] = [
  ['bluemarble_group_member_lag_entries', 'Entries that the member lacks, as its leader knows.', ({ lag }) => lag],
];

function copyFamilies(copies: readonly CopyStatus[], name: (id: NodeId) => string): readonly MetricFamily[] {
  const each = inRegions(copies);
  const others = copies
    .filter(({ role }) => role === 'primary')
    .flatMap(({ region, copies: places }) =>
      places.map((subject) => ({ labels: { region, copy: name(subject.node) }, subject })),
    );
  return [
    roles(COPY_ROLE, copyRoles, each),
    ...families('gauge', COPY_GAUGES, each),
    ...families('gauge', PLACE_GAUGES, others),
  ];
}

const COPY_ROLE = ['bluemarble_copy_role', '1 for the role that the copy at this node plays.'] as const;
const COPY_GAUGES: readonly Row<CopyStatus>[] = [
  ['bluemarble_copy_epoch', 'The highest epoch that the copy has accepted.', ({ epoch }) => epoch],
  ['bluemarble_copy_serving', '1 while the copy is the primary and decides.', ({ isServing }) => isServing],
  [
    'bluemarble_copy_healthy',
    '1 while the copy is behind by fewer entries than the limit.',
    ({ isHealthy }) => isHealthy,
  ],
  ['bluemarble_copy_last_sequence', "The last entry of the copy's log.", ({ last }) => last],
  ['bluemarble_copy_durable_sequence', "The last entry on the copy's own disk.", ({ durable }) => durable],
  [
    'bluemarble_copy_committed_sequence',
    'The last entry known to be on a majority of disks.',
    ({ committed }) => committed,
  ],
  ['bluemarble_copy_applied_sequence', 'The last entry that the state holds.', ({ applied }) => applied],
  ['bluemarble_copy_checkpoint_sequence', 'The last entry in the latest checkpoint.', ({ checkpoint }) => checkpoint],
  ['bluemarble_copy_lag_entries', 'Entries that the copy lacks.', ({ lagEntries }) => lagEntries],
  ['bluemarble_copy_lag_milliseconds', "Greatest age of the copy's state.", ({ lagMs }) => lagMs],
  ['bluemarble_copy_waiting_calls', 'Calls that wait at the copy.', ({ waiting }) => waiting],
  [
    'bluemarble_copy_lost_tails',
    'Files in which the copy keeps entries that the region lost with a primary.',
    ({ lostTails }) => lostTails.length,
  ],
];

const PLACE_GAUGES: readonly Row<CopyPlace>[] = [
  [
    'bluemarble_primary_copy_lag_entries',
    'Entries that a copy lacks, as the primary knows.',
    ({ lagEntries }) => lagEntries,
  ],
  [
    'bluemarble_primary_copy_lag_milliseconds',
    "Greatest age of a copy's state, as the primary knows.",
    ({ lagMs }) => lagMs,
  ],
  [
    'bluemarble_primary_copy_healthy',
    '1 while a copy is behind by fewer entries than the limit, as the primary knows.',
    ({ isHealthy }) => isHealthy,
  ],
];

function storeFamilies(store: StoreStatus, name: (id: NodeId) => string): readonly MetricFamily[] {
  const only = [{ labels: {}, subject: store }];
  const others = store.copies.map((subject) => ({ labels: { copy: name(subject.node) }, subject }));
  return [
    roles(STORE_ROLE, storeRoles, only),
    ...families('gauge', STORE_GAUGES, only),
    ...families('gauge', STORE_COPY_GAUGES, others),
  ];
}

const STORE_ROLE = ['bluemarble_store_role', "1 for the state of this node's copy of convergent features."] as const;
const STORE_GAUGES: readonly Row<StoreStatus>[] = [
  ['bluemarble_store_records', "Records in the copy's journal since it began.", ({ applied }) => applied],
  ['bluemarble_store_waiting_calls', 'Calls that wait at the copy.', ({ waiting }) => waiting],
];

const STORE_COPY_GAUGES: readonly Row<StoreStatus['copies'][number]>[] = [
  [
    'bluemarble_store_behind_changes',
    'Changes made at this copy that the other is not known to hold.',
    ({ behind }) => behind,
  ],
];

const SPACE_GAUGES: readonly Row<SpaceStatus>[] = [
  ['bluemarble_space_players', 'Players in the region.', ({ players }) => players],
  ['bluemarble_space_tick_max_milliseconds', 'The longest tick of the last ten seconds.', ({ tickMsMax }) => tickMsMax],
  ['bluemarble_space_load_ratio', "The share of a core that the primary's event loop uses.", ({ load }) => load],
  [
    'bluemarble_space_load_stage',
    '0: normal. 1: creatures think less often. 2: ticks are slower, too. 3: newcomers wait, too.',
    ({ stage }) => stage && loadStages.indexOf(stage),
  ],
  ['bluemarble_space_waiting_players', 'Newcomers who wait to join a crowd.', ({ waiting }) => waiting],
];

const SPACE_COUNTERS: readonly Row<SpaceStatus>[] = [
  ['bluemarble_space_ticks_total', 'Ticks of the region.', ({ ticks }) => ticks],
];

function gatewayFamilies(gateway: GatewayStatus, outcomes: OutcomeCounts): readonly MetricFamily[] {
  const only = [{ labels: {}, subject: gateway }];
  const counts = Object.entries(outcomes).map(([outcome, subject]) => ({ labels: { outcome }, subject }));
  return [
    ...families('gauge', GATEWAY_GAUGES, only),
    ...families('counter', GATEWAY_COUNTERS, only),
    ...families('counter', OUTCOME_COUNTERS, counts),
    ...(gateway.answers === undefined ? [] : [answerTimes(gateway.answers)]),
  ];
}

const ANSWER_TIMES = [
  'bluemarble_gateway_answer_milliseconds',
  "How long players' calls took at the gateway.",
] as const;

/** Each bucket has those below it, too. */
function answerTimes({ counts, sumMs }: AnswerCounts): MetricFamily {
  let count = 0;
  const buckets = counts.map((each, at): MetricSample => {
    count += each;
    return { part: '_bucket', labels: { le: String(EDGES_MS[at] ?? '+Inf') }, value: count };
  });
  const [name, help] = ANSWER_TIMES;
  return {
    name,
    type: 'histogram',
    help,
    samples: [...buckets, { part: '_sum', labels: {}, value: sumMs }, { part: '_count', labels: {}, value: count }],
  };
}

const GATEWAY_GAUGES: readonly Row<GatewayStatus>[] = [
  ['bluemarble_gateway_links', 'Connections of players.', ({ connections }) => connections],
  ['bluemarble_gateway_players', 'Players of these connections who are in the world.', ({ players }) => players],
  ['bluemarble_log_ins_waiting', 'Players who wait in line to log in.', ({ logInsWaiting }) => logInsWaiting],
];

const GATEWAY_COUNTERS: readonly Row<GatewayStatus>[] = [
  ['bluemarble_gateway_sent_bytes_total', 'Bytes to players.', ({ bytesOut }) => bytesOut],
  ['bluemarble_gateway_received_bytes_total', 'Bytes from players.', ({ bytesIn }) => bytesIn],
  [
    'bluemarble_gateway_skipped_frames_total',
    'Motion frames that were skipped because the player reads slowly.',
    ({ framesSkipped }) => framesSkipped,
  ],
];

const OUTCOME_COUNTERS: readonly Row<number>[] = [
  ['bluemarble_gateway_outcomes_total', "Outcomes of players' calls.", (count) => count],
];

const REGION_GAUGES: readonly Row<PlacedRegion>[] = [
  ['bluemarble_region_epoch', "The epoch of the region's primary.", ({ epoch }) => epoch],
  ['bluemarble_region_sought', '1 while the region has no primary.', ({ fence }) => fence !== null],
  [
    'bluemarble_region_lost_entries',
    'Entries lost in the last eight failovers of the region.',
    (region) => lostEntries(lossesOf(region)),
  ],
];

const PRIMARY = ['bluemarble_region_primary_info', "Always 1; the labels name the region's primary."] as const;

function primaries(placed: readonly Labelled<PlacedRegion>[], nameOf: (id: NodeId) => string): MetricFamily {
  const [name, help] = PRIMARY;
  return {
    name,
    type: 'gauge',
    help,
    samples: placed.map(({ labels, subject }) => ({
      labels: { ...labels, node: nameOf(subject.primary) },
      value: 1,
    })),
  };
}

const STANDING_GAUGES: readonly Row<NodeStanding>[] = [
  [
    'bluemarble_node_suspected_by_witnesses',
    'Global nodes that doubt that this node runs.',
    ({ suspectedBy }) => suspectedBy,
  ],
  ['bluemarble_node_failed_by_witnesses', 'Global nodes that consider this node failed.', ({ failedBy }) => failedBy],
];

function inRegions<Subject extends { readonly region: string }>(
  subjects: readonly Subject[],
): readonly Labelled<Subject>[] {
  return subjects.map((subject) => ({ labels: { region: subject.region }, subject }));
}

/** One family for each row, one sample for each subject of which it is known. */
function families<Subject>(
  type: MetricFamily['type'],
  rows: readonly Row<Subject>[],
  subjects: readonly Labelled<Subject>[],
): readonly MetricFamily[] {
  return rows.map(([name, help, read]) => ({
    name,
    type,
    help,
    samples: subjects.flatMap(({ labels, subject }) => {
      const value = read(subject);
      return value === undefined ? [] : [{ labels, value: Number(value) }];
    }),
  }));
}

/** A sample for every role, of which one is 1: so that a role which ends does not just vanish. */
function roles<Role extends string>(
  [name, help]: readonly [name: string, help: string],
  all: readonly Role[],
  subjects: readonly Labelled<{ readonly role: Role }>[],
): MetricFamily {
  const samples = subjects.flatMap(({ labels, subject }) =>
    all.map((role) => ({ labels: { ...labels, role }, value: Number(role === subject.role) })),
  );
  return { name, type: 'gauge', help, samples };
}

/** For the manual: each metric by who reports it, with its labels. */
export interface ListedMetrics {
  readonly reportedBy: string;
  readonly labels: readonly string[];
  readonly metrics: readonly (readonly [name: string, help: string, ...rest: readonly unknown[]])[];
}
export const METRICS: readonly ListedMetrics[] = [
  { reportedBy: 'every node', labels: ['node', 'kind', 'world', 'version'], metrics: [INFO] },
  { reportedBy: 'every node', labels: [], metrics: [...NODE_GAUGES, ...NODE_COUNTERS] },
  { reportedBy: 'each node that runs rules', labels: ['rule'], metrics: [...RULE_GAUGES, ...RULE_COUNTERS] },
  { reportedBy: 'each node that runs rules', labels: ['log', 'rule', 'reason'], metrics: ORDER_COUNTERS },
  { reportedBy: 'each member of a group', labels: ['group', 'role'], metrics: [GROUP_ROLE] },
  { reportedBy: 'each member of a group', labels: ['group'], metrics: [...GROUP_GAUGES, ...GROUP_COUNTERS] },
  { reportedBy: 'the leader of a group', labels: ['group', 'member'], metrics: MEMBER_GAUGES },
  { reportedBy: 'the leader of a group', labels: ['node'], metrics: [LISTED] },
  { reportedBy: 'each copy of a region', labels: ['region', 'role'], metrics: [COPY_ROLE] },
  { reportedBy: 'each copy of a region', labels: ['region'], metrics: COPY_GAUGES },
  { reportedBy: 'the primary of a region', labels: ['region', 'copy'], metrics: PLACE_GAUGES },
  { reportedBy: 'the primary of a region', labels: ['region'], metrics: [...SPACE_GAUGES, ...SPACE_COUNTERS] },
  { reportedBy: 'each copy of convergent features', labels: ['role'], metrics: [STORE_ROLE] },
  { reportedBy: 'each copy of convergent features', labels: [], metrics: STORE_GAUGES },
  { reportedBy: 'each copy of convergent features', labels: ['copy'], metrics: STORE_COPY_GAUGES },
  { reportedBy: 'gateways', labels: [], metrics: [...GATEWAY_GAUGES, ...GATEWAY_COUNTERS] },
  { reportedBy: 'gateways', labels: ['outcome'], metrics: OUTCOME_COUNTERS },
  { reportedBy: 'gateways', labels: ['le'], metrics: [ANSWER_TIMES] },
  { reportedBy: 'region nodes', labels: ['region'], metrics: REGION_GAUGES },
  { reportedBy: 'region nodes', labels: ['region', 'node'], metrics: [PRIMARY] },
  { reportedBy: 'region nodes', labels: ['node'], metrics: STANDING_GAUGES },
  {
    reportedBy: 'the leader or primary of a log, if the world has an archive',
    labels: ['log'],
    metrics: ARCHIVE_GAUGES,
  },
  { reportedBy: 'the node that backs up a log', labels: ['log'], metrics: BACKUP_GAUGES },
  { reportedBy: 'nodes of a world with a continuous backup', labels: [], metrics: BACKUP_COUNTERS },
];
