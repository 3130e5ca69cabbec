// Carries out the messages that a node gets from its supervisor.
import type { ParentLink } from '../../adapters/node/processes/children.ts';
import type { LogStep } from '../../services/calls/operation.ts';
import { warningsOf, withChange } from '../../services/changes/changes.ts';
import type { WorldNode } from '../../services/node.ts';
import type { WorldCode } from '../../services/topology/log-rules.ts';
import { type PublishedTo, type PublishStep, takePublished } from '../core/kept-code.ts';
import type { ChangeMessage } from '../growth/change-desk.ts';
import { CodeLoader, type LoadOrder } from '../publish/code-loader.ts';

/** Passes on an operator's request, or the end of the world. The supervisor's own end counts as that too. */
export function heard(
  node: WorldNode,
  o: {
    readonly parent: ParentLink;
    readonly published: PublishedTo;
    readonly code: WorldCode;
    readonly loader: CodeLoader;
    takeSkips(): void;
  },
  message: unknown,
): void {
  const { parent, published } = o;
  if (typeof message !== 'object' || message === null || !('kind' in message)) return;
  if (message.kind === 'publish') {
    const step = message as PublishStep & { readonly number: number };
    const loaded = step.isSlow === true ? o.loader.load({ ...step, mayLead: true }) : Promise.resolve();
    return void loaded
      .then(() => takePublished(step, published))
      .then((answer) => parent.report({ kind: 'answer', number: step.number, answer: answer ?? null }));
  }
  if (message.kind === 'load') return void o.loader.load(message as LoadOrder);
  if (message.kind === 'skips') return o.takeSkips();
  if (message.kind === 'topology' && 'topology' in message) {
    // New logs may have features that this node lacks. The supervisor repeats the message.
    const isEarly = 'publish' in message && Number(message.publish) > (published.live.publish?.number ?? Infinity);
    return void (isEarly || node.adopt(message.topology));
  }
  if (message.kind === 'wish')
    return void changeTopology(node, o, message as ChangeMessage & { readonly number: number });
  if (message.kind === 'log-step') return void stepLog(node, parent, message as LogStep & { readonly number: number });
  if (message.kind !== 'world-ends') return node.operate(message);
  node.worldEnds();
  parent.report({ kind: 'forewarned' });
}

async function changeTopology(
  node: WorldNode,
  { parent, code }: { readonly parent: ParentLink; readonly code: WorldCode },
  asked: ChangeMessage & { readonly number: number },
): Promise<void> {
  const { wish: change, running, online, mayReturn, renewal, by = 'operator' } = asked;
  const survey = change.kind === 'merge-realm' ? await node.surveyMerge(change) : undefined;
  const facts = { running, online, survey, code, mayReturn, renewal };
  const result = await node.changeTopology((now) => withChange(now, change, facts), {
    by: String(by),
    change: change.kind,
  });
  const answer = result.kind === 'done' ? { ...result, warnings: warningsOf(result.topology, change, facts) } : result;
  parent.report({ kind: 'answer', number: asked.number, answer });
}

async function stepLog(
  node: WorldNode,
  parent: ParentLink,
  step: LogStep & { readonly number: number },
): Promise<void> {
  parent.report({ kind: 'answer', number: step.number, answer: await node.moveLog?.(step) });
}
