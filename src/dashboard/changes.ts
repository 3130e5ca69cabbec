// Sends an operator's change of nodes or zones to the supervisor, and follows it to its end.
//
// `main.tsx` has one, and `change-form.tsx` shows it. The nodes do the work, so a change goes on when its form closes.
// Invariant: only the open form's change is followed.
import type { ChangeAnswer } from '../wire/topology/change-answer.ts';

/** What a button has asked for. Nothing is sent until the operator confirms it. */
export type Proposal = { readonly kind: 'add' } | { readonly kind: 'split' | 'merge' | 'drain'; readonly name: string };

/** The form's fields. An empty one leaves the choice to the world. */
export type Entered = Readonly<Partial<Record<'node' | 'role' | 'host', string>>>;

export interface Progress {
  /** `unknown`: no answer came, so the world may have the change or not. */
  readonly state: 'unfinished' | 'finished' | 'refused' | 'unknown';
  readonly text: string;
}

/** A question of `host/growth/change-desk.ts`. The supervisor checks the change. */
export interface ChangeQuestion {
  readonly kind: 'wish' | 'wish-progress';
  readonly wish: object;
  readonly revision?: number;
}

export interface ChangesOptions {
  /** Resolves to `undefined` if the supervisor doesn't answer, or refuses the key. */
  ask(question: ChangeQuestion): Promise<ChangeAnswer | undefined>;
  /** Resolves when it's time to ask for the progress again. */
  pause(): Promise<void>;
  changed(): void;
}

const NO_ANSWER = "The supervisor doesn't answer, or doesn't accept this page's key.";

export class Changes {
  readonly #o: ChangesOptions;
  #proposal: Proposal | undefined;
  #progress: Progress | undefined;
  /** The world knows a repeated split by it, and doesn't make a second zone. */
  #nonce = 0;

  constructor(options: ChangesOptions) {
    this.#o = options;
  }

  get proposal(): Proposal | undefined {
    return this.#proposal;
  }

  /** It's `undefined` until the open form is sent. */
  get progress(): Progress | undefined {
    return this.#progress;
  }

  /** Opens a form, or closes it. */
  propose(proposal: Proposal | undefined): void {
    this.#proposal = proposal && { ...proposal };
    this.#progress = undefined;
    this.#o.changed();
  }

  /** Sends the open form. Resolves when the change has ended, or the form is closed. */
  async send(entered: Entered): Promise<void> {
    const proposal = this.#proposal;
    if (proposal === undefined || this.#progress?.state === 'unfinished') return;
    if (this.#progress?.state !== 'unknown') this.#nonce = Math.floor(Math.random() * Number.MAX_SAFE_INTEGER);
    const change = changeOf(proposal, entered, this.#nonce);
    const show = (state: Progress['state'], text: string): void => {
      if (this.#proposal !== proposal) return;
      this.#progress = { state, text };
      this.#o.changed();
    };
    show('unfinished', 'Asking the world.');
    const answer = await this.#o.ask({ kind: 'wish', wish: change });
    if (answer?.kind === 'refused') return show('refused', answer.sentence);
    if (answer?.kind !== 'wished')
      return show('unknown', `${whyNot(answer)} The change may still take effect. It's safe to send it again.`);
    while (this.#proposal === proposal) {
      const now = await this.#o.ask({ kind: 'wish-progress', wish: change, revision: answer.revision });
      if (now?.kind === 'refused') return show('refused', now.sentence);
      if (now?.kind === 'wish-progress' && now.awaited.length === 0)
        return show('finished', [endOf(proposal, entered), ...(answer.warnings ?? [])].join(' '));
      show('unfinished', now?.kind === 'wish-progress' ? `Not finished yet: ${now.awaited.join('; ')}.` : whyNot(now));
      await this.#o.pause();
    }
  }
}

function changeOf(proposal: Proposal, { node = '', role, host = '' }: Entered, nonce: number): object {
  switch (proposal.kind) {
    case 'add':
      return { kind: 'add-nodes', nodes: [node], role, host: host || null, joins: [] };
    case 'drain':
      return { kind: 'drain-nodes', nodes: [proposal.name] };
    case 'split':
      return { kind: 'split-zone', from: proposal.name, on: node || null, nonce };
    case 'merge':
      return { kind: 'merge-zone', zone: proposal.name };
  }
}

function whyNot(answer: ChangeAnswer | undefined): string {
  return answer?.kind === 'later' ? answer.sentence : NO_ANSWER;
}

function endOf(proposal: Proposal, { node }: Entered): string {
  switch (proposal.kind) {
    case 'add':
      return `${node} is running.`;
    case 'drain':
      return `${proposal.name} has left the world.`;
    case 'split':
      return `${proposal.name} is split.`;
    case 'merge':
      return `${proposal.name} is merged, and is now a spare zone.`;
  }
}
