// The groups of a global node whose logs are kept by others: opened beside those of the embedded log.
//
// `global-node` owns one. They share its checkpoints, its links and its ways to tell gateways; the journal is not theirs.
import type { NodeId } from '../../base/id.ts';
import { invariant } from '../../base/errors.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import type { AppliedStateOptions } from '../../runtime/applied-state.ts';
import type { Checkpoints } from '../../runtime/checkpoints.ts';
import { ExternalLogGroup } from '../../runtime/external-log-group.ts';
import { answerAfterLeaving } from '../../runtime/external-log-reader.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';
import { codeBroughtBy } from '../../world/built-in/joined-features.ts';
import type { GroupRequestServer } from '../calls/group-request-server.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { groupsInEtcd } from '../topology/etcd-logs.ts';
import { holdersOf } from '../topology/growth.ts';
import type { GroupPlan } from '../topology/topology.ts';

export class ExternalLogGroups {
  readonly #setting: NodeSetting;
  readonly #checkpoints: Checkpoints;
  readonly #requestServer: () => GroupRequestServer;
  readonly #groups = new Map<number, ExternalLogGroup>();
  #isStarted = false;

  constructor(setting: NodeSetting, checkpoints: Checkpoints, requestServer: () => GroupRequestServer) {
    this.#setting = setting;
    this.#checkpoints = checkpoints;
    this.#requestServer = requestServer;
  }

  add(
    { name, number, members, logSuffix }: GroupPlan,
    machine: StateMachine,
    auditLog: AppliedStateOptions['auditLog'],
  ): ExternalLogGroup {
    const setting = this.#setting;
    const { node: self, backup, moment, shares, ports, troubles } = setting;
    const { clock, logger, peers, tap } = ports;
    const log = ports.openLog?.(name, logSuffix);
    invariant(log !== undefined, 'a topology says where the logs are that others keep');
    const planNow = (): GroupPlan | undefined => setting.topology.groups.find((plan) => plan.number === number);
    const group = new ExternalLogGroup({
      self,
      get members() {
        return planNow()?.members ?? members;
      },
      get wanted() {
        return planNow()?.wanted;
      },
      name,
      number,
      machine,
      auditLog,
      log,
      moment,
      shares,
      checkpoints: this.#checkpoints,
      restored: this.#checkpoints.usable(name, { term: 0, index: 0 }),
      clock,
      connected: (member) => peers.connected(member),
      lacksCode: (command) => this.#lacksCode(name, command),
      send: (to, body) => this.#send(number, to, body),
      onNotices: (notices) => this.#requestServer().notify(notices),
      onElected: (group, epoch) => {
        logger.log('info', 'elected', { group: name, term: epoch });
        this.#requestServer().elected(group, epoch);
        setting.reconciler.wake();
      },
      fail: (cause) => ports.fail(cause),
      troubles,
      tap,
    });
    this.#groups.set(number, group);
    backup?.add(group.backedLog());
    if (this.#isStarted) group.start();
    return group;
  }

  start(): void {
    this.#isStarted = true;
    for (const group of this.#groups.values()) group.start();
  }

  get(number: number): ExternalLogGroup | undefined {
    return this.#groups.get(number);
  }

  receive(number: number, from: NodeId, body: Uint8Array): void {
    const group = this.#groups.get(number);
    if (group !== undefined) return group.receive(from, body);
    const { node, topology } = this.#setting;
    const hasLeft = groupsInEtcd(topology).some((plan) => plan.number === number && !holdersOf(plan).includes(node));
    const answer = hasLeft ? answerAfterLeaving(body) : undefined;
    if (answer !== undefined) this.#send(number, from, answer);
  }

  /** It hears, says and answers nothing any more. */
  remove(number: number): void {
    this.#setting.backup?.remove(number);
    this.#groups.get(number)?.close();
    this.#groups.delete(number);
  }

  async leave(): Promise<void> {
    await Promise.all(Array.from(this.#groups.values(), (group) => group.leave()));
  }

  /** Etcd brings a node the entries of a publish that it has missed, past its fence. */
  #lacksCode(log: string, command: Uint8Array): boolean {
    const { studio, troubles } = this.#setting;
    // A node without a supervisor gets no further code.
    const code = studio?.live?.publish === undefined ? '' : codeBroughtBy(command);
    if (code === '') return false;
    const isLacking = code !== studio?.live?.digest && studio?.featuresOf?.(code) === undefined;
    const about = `code of ${log}`;
    if (isLacking)
      troubles.report(
        about,
        `${log}: this node has missed a publish, and waits until its supervisor has fetched the code`,
      );
    else troubles.end(about);
    return isLacking;
  }

  #send(group: number, to: NodeId, body: Uint8Array): void {
    const { peers } = this.#setting.ports;
    peers.send(to, encodePeerMessage({ kind: 'raft', group, body }));
    peers.flush();
  }
}
