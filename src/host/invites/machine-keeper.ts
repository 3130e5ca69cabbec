// Does a supervisor's part in a world of invited machines: certificates, the port for tokens, and spreading the copies.
//
// `run.ts` has one. It derives all work from the topology, so any machine continues what another one has begun.
// Invariant: the port for tokens is open only while the topology has an invitation from this machine.
import { type Applicant, openInviteServer } from '../../adapters/node/http/invite-server.ts';
import type { MachineServer } from '../../adapters/node/http/machine-server.ts';
import { hasMachineAuthority, readMachineAuthority } from '../../adapters/node/keys/machine-authority.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Clock } from '../../runtime/ports.ts';
import { type SettleMachines, settleMachines } from '../../services/changes/invited-machines.ts';
import { networkOf } from '../../services/topology/network.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import { THE_WORLD } from '../audit/topology-changes.ts';
import { answerChange, type GrowingWorld } from '../growth/change-desk.ts';
import { keepCertificates } from '../machines/own-certificates.ts';
import { isHere, type NodeStartOptions, type World } from '../core/world-folder.ts';
import {
  type Admission,
  answerApplicant,
  answerInvite,
  type InviteAnswer,
  invitePort,
  type NotDone,
} from './invite-desk.ts';

const RENEW_EVERY_MS = 3_600_000;
const STARTING: NotDone = { kind: 'later', sentence: 'The world is still starting.' };

export interface MachineKeeperOptions {
  readonly clock: Clock;
  /** Invited machines get the same options for players. */
  readonly started: NodeStartOptions;
  local(): World;
  /** Returns `undefined` while the world starts. */
  world(): GrowingWorld | undefined;
  /** Opens the supervisor's port to other machines, unless it's open. */
  serveMachines(): Promise<void>;
  failed(cause: unknown): void;
}

export class MachineKeeper {
  readonly #o: MachineKeeperOptions;
  #server: MachineServer | undefined;
  #following: Promise<void> = Promise.resolve();
  #followAtMs = 0;
  #fault: string | undefined;
  #refusal: string | undefined;
  #isInviting = false;
  #isSettling = false;
  #isClosed = false;

  constructor(options: MachineKeeperOptions) {
    this.#o = options;
  }

  get troubles(): readonly TroubleView[] {
    const [node = ''] = this.#o.local().here ?? [];
    return this.#fault === undefined ? [] : [{ node, about: 'machine', text: this.#fault, times: 1, lastsMs: 0 }];
  }

  /** Brings the certificates and ports in step with the topology. After a failure, `tick` tries again. */
  follow(): Promise<void> {
    this.#followAtMs = this.#o.clock.monotonicMs() + RENEW_EVERY_MS;
    this.#following = this.#following
      .then(() => this.#follow())
      .catch((cause: unknown) => {
        const fault = cause instanceof StartError ? cause.message : String(cause);
        if (fault !== this.#fault) this.#o.world()?.event(fault);
        [this.#fault, this.#followAtMs] = [fault, 0];
      });
    return this.#following;
  }

  /** Call it every second. */
  tick(): void {
    if (networkOf(this.#o.local().topology) === undefined) return;
    if (this.#o.clock.monotonicMs() >= this.#followAtMs) void this.follow();
    if (this.#isSettling) return;
    this.#isSettling = true;
    void this.#settle()
      .catch((cause: unknown) => this.#o.failed(cause))
      .finally(() => (this.#isSettling = false));
  }

  /** Returns `undefined` for any other question than an invitation. */
  async answer(question: unknown): Promise<InviteAnswer | undefined> {
    if ((question as { readonly kind?: unknown } | null)?.kind !== 'invite') return undefined;
    const world = this.#o.world();
    if (world === undefined) return STARTING;
    if (this.#isInviting) return { kind: 'later', sentence: 'Another invitation is being written.' };
    this.#isInviting = true;
    try {
      const answer = await answerInvite(world, this.#o.local(), question);
      await this.follow();
      if (answer.kind !== 'invited') return answer;
      if (this.#fault !== undefined) return { kind: 'refused', sentence: this.#fault };
      const { playersPort, trustProxy } = this.#o.started;
      return { ...answer, playersPort, trustProxy };
    } catch (cause) {
      return cause instanceof StartError
        ? { kind: 'refused', sentence: cause.message, isUsage: true }
        : this.#broke(cause);
    } finally {
      this.#isInviting = false;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#following;
    await this.#server?.close();
  }

  async #follow(): Promise<void> {
    const local = this.#o.local();
    const { folder, topology } = local;
    const network = networkOf(topology);
    if (network === undefined || this.#isClosed) return;
    await keepCertificates(local);
    await this.#o.serveMachines();
    const host = topology.nodes.find(({ name }) => isHere(local, name))?.host ?? '';
    const own = network.invitations.some(({ inviter }) => inviter === host) ? readMachineAuthority(folder) : undefined;
    if (own === undefined) await this.#server?.close();
    const address = { host, port: invitePort(topology.operatorPort) };
    this.#server =
      own && (this.#server ?? (await openInviteServer(address, own, (applicant) => this.#admit(applicant))));
    this.#fault = undefined;
  }

  async #admit(applicant: Applicant): Promise<Admission> {
    const world = this.#o.world();
    if (world === undefined) return STARTING;
    const answer = await answerApplicant(world, this.#o.local().folder, applicant).catch((cause) => this.#broke(cause));
    if (answer.kind === 'admitted') await this.follow();
    return answer;
  }

  /** The world is polled only if the change could do something. */
  async #settle(): Promise<void> {
    const { folder, topology } = this.#o.local();
    const change: SettleMachines = { kind: 'settle-machines', nowMs: this.#o.clock.wallMs() };
    if (settleMachines.edit(topology, change, { running: topology.nodes.map(({ name }) => name) }) === topology) return;
    const world = this.#o.world();
    if (world === undefined || world.isEnding() || !hasMachineAuthority(folder)) return;
    const answer = await answerChange(world, { kind: 'wish', wish: change, by: THE_WORLD });
    const refusal = answer.kind === 'refused' ? answer.sentence : undefined;
    if (refusal !== undefined && refusal !== this.#refusal) world.event(`the new machines wait. ${refusal}`);
    this.#refusal = refusal;
  }

  #broke(cause: unknown): NotDone {
    this.#o.failed(cause);
    return { kind: 'later', sentence: 'The inviting machine has a fault. Its output says which.' };
  }
}
