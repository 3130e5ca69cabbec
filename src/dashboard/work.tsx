// What the world does at this moment, in numbers: calls by what came of them, what is under way, what features count.
import type { ComponentChildren, JSX } from 'preact';
import type { ArchivedStatus } from '../wire/status/status.ts';
import type { AuditFact, LookBody, WorldFacts } from '../wire/page/watch.ts';
import { SeriesLines } from './series-lines.tsx';
import { milliseconds, span, whole } from './words.ts';
import type { WorldModel } from './world-model.ts';

interface Figure {
  readonly name: string;
  readonly value: ComponentChildren;
  readonly isBad?: boolean;
}

export function Work({ model }: { readonly model: WorldModel }): JSX.Element {
  const { look, facts } = model;
  if (look === undefined || facts === undefined) return <></>;
  const own = new Set(facts.features.filter(({ isOwn }) => isOwn).map(({ name }) => name));
  const isOwn = ({ call }: AuditFact): boolean => own.has(call.slice(0, call.lastIndexOf('.')));
  const [ours, theirs] = [look.audits.filter(isOwn), look.audits.filter((each) => !isOwn(each))];
  return (
    <>
      <section>
        <h2>Calls of players</h2>
        <Figures of={callFigures(look)} />
        <SeriesLines of={[model.answers]} top={100} />
      </section>
      <section>
        <h2>Under way</h2>
        <Figures of={workFigures(look)} />
      </section>
      {look.view.backup && (
        <section>
          <h2>Backup</h2>
          <Figures of={backupFigures(look.view.backup)} />
        </section>
      )}
      <Engines of={facts.engines} archive={look.view.archive ?? []} />
      {ours.length > 0 && <Audits title="Your features" of={ours} />}
      {theirs.length > 0 && (
        <details>
          <summary class="more">What built-in features count</summary>
          <Audits title="" of={theirs} />
        </details>
      )}
    </>
  );
}

function callFigures({ view: { outcomesPerSecond: calls, answers } }: LookBody): readonly Figure[] {
  return [
    { name: 'done a second', value: whole(calls.done) },
    { name: 'refused by the rules', value: whole(calls.rejected) },
    { name: 'nobody could decide', value: whole(calls.unavailable), isBad: calls.unavailable >= 0.5 },
    { name: 'in doubt', value: whole(calls.uncertain), isBad: calls.uncertain >= 0.5 },
    { name: 'half were answered within', value: answers === undefined ? '–' : milliseconds(answers.p50Ms) },
    { name: '99 of 100 within', value: answers === undefined ? '–' : milliseconds(answers.p99Ms) },
  ];
}

/** What there is none of is left out, but for the first two. */
function workFigures({ underWay, view: { holdings } }: LookBody): readonly Figure[] {
  const { calls, changes, errands, sagas } = underWay;
  const { gold = 0, items = 0, commands = 0 } = holdings?.between ?? {};
  const rare: readonly (readonly [string, number, boolean?])[] = [
    ['calls from regions that wait for a log', errands],
    ['sagas that run', sagas.running],
    ['sagas that are taken back', sagas.undoing],
    ['sagas that are stuck', sagas.stuck, true],
    ['commands between shards', commands],
    ['gold between shards', gold],
    ['items between shards', items],
  ];
  return [
    { name: 'calls that wait for a log', value: whole(calls) },
    { name: 'changes that a copy has yet to get', value: whole(changes) },
    ...rare
      .filter(([, count]) => count > 0)
      .map(([name, count, isBad = false]) => ({ name, value: whole(count), isBad })),
  ];
}

function backupFigures({ ageMs, isBehind, hasGap }: NonNullable<LookBody['view']['backup']>): readonly Figure[] {
  return [
    { name: 'age of the newest moment', value: ageMs === undefined ? '–' : span(ageMs), isBad: isBehind },
    ...(hasGap ? [{ name: 'gaps', value: 'see backup --list', isBad: true }] : []),
  ];
}

function Engines({
  of,
  archive,
}: {
  readonly of: WorldFacts['engines'];
  readonly archive: readonly ArchivedStatus[];
}): JSX.Element {
  const lags = archive.map(({ log, lagMs }): Figure => ({
    name: `archive of ${log}`,
    value: lagMs === 0 ? 'has all' : `${span(lagMs)} behind`,
  }));
  const figures = [...Object.entries(of).map(([name, value]) => ({ name, value })), ...lags];
  return figures.length === 0 ? (
    <></>
  ) : (
    <section>
      <h2>Engines</h2>
      <Figures of={figures} />
    </section>
  );
}

function Figures({ of }: { readonly of: readonly Figure[] }): JSX.Element {
  return (
    <dl class="figures">
      {of.map(({ name, value, isBad = false }) => (
        <div key={name} class={isBad ? 'bad' : ''}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function Audits({ title, of }: { readonly title: string; readonly of: readonly AuditFact[] }): JSX.Element {
  // Nodes answer in any order, and the rows must keep their places.
  const sorted = of.toSorted((a, b) => a.call.localeCompare(b.call) || a.log.localeCompare(b.log));
  const figures = sorted.flatMap(({ log, call, value }) => {
    return leavesOf(value).map(([path, leaf]) => ({
      name: [call, path, of.some((other) => other.call === call && other.log !== log) ? `(${log})` : '']
        .filter(Boolean)
        .join(' '),
      value: leaf,
    }));
  });
  return (
    <section>
      {title !== '' && <h2>{title}</h2>}
      <Figures of={figures} />
    </section>
  );
}

/** Each number, text or flag in it with the way there; a list is told by its length. */
function leavesOf(value: unknown, path = ''): readonly (readonly [path: string, leaf: string])[] {
  if (Array.isArray(value)) return [[path, `${value.length} in a list`]];
  if (typeof value === 'number') return [[path, whole(value)]];
  if (typeof value !== 'object' || value === null) return [[path, String(value)]];
  return Object.entries(value).flatMap(([name, part]) => leavesOf(part, path === '' ? name : `${path}.${name}`));
}
