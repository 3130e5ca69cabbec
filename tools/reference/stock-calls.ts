// The calls of each stock feature as a table, from the same description as gateways serve at `/v1/calls`.
import { describedWorld } from '../../src/services/calls/described-world.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { GOLD_MAX } from '../../src/wire/calls/calls.ts';
import type { ShownCall, ShownForm, WorldDescription } from '../../src/wire/calls/world-description.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { fromUnits } from '../../src/wire/decimals.ts';
import type { Feature } from '../../src/world/core/feature.ts';

/** By `calls of FEATURE`. */
export function callTables(): readonly [string, string][] {
  const text = describedWorld({ topology: topologyOfAll(), features: stockFeatures, answers: () => ({}) });
  const { features } = JSON.parse(text ?? '{}') as WorldDescription;
  return Object.entries(features).map(([feature, { calls }]) => {
    const rows = Object.entries(calls).map(([name, call]) => `| \`${feature}.${name}\` | ${rowOf(call)} |`);
    return [
      `calls of ${feature}`,
      ['| Call | | Arguments | Value | Refusals |', '|---|---|---|---|---|', ...rows, ''].join('\n'),
    ];
  });
}

/** The default world names only the features of the first release: the others find their logs when a world starts. */
function topologyOfAll(): Pick<Topology, 'groups' | 'regions'> {
  const { groups, regions } = seedTopology({ world: 'stock' });
  const living = (promise: Feature['promise']): readonly string[] =>
    stockFeatures.filter((each) => each.promise === promise).map(({ name }) => name);
  return {
    groups: groups.slice(0, 1).map((group) => ({ ...group, features: living('linearizable') })),
    regions: regions.map((region) => ({ ...region, features: living('regional') })),
  };
}

function rowOf({ kind, args, value, refusals = [] }: ShownCall): string {
  return [
    kind,
    args.kind === 'nothing' ? '' : fieldsOf(args),
    valueOf(value),
    refusals.map((reason) => `\`${reason}\``).join(', '),
  ].join(' | ');
}

function fieldsOf(form: ShownForm): string {
  if (form.kind !== 'object') return wordsOf(form);
  return Object.entries(form.fields)
    .map(([name, field]) => `\`${name}\`${limitOf(field)}`)
    .join(', ');
}

function valueOf(form: ShownForm): string {
  switch (form.kind) {
    case 'nothing':
      return '`null`';
    case 'object':
      return Object.keys(form.fields)
        .map((name) => `\`${name}\``)
        .join(', ');
    case 'list':
      return `a list (up to ${count(form.max)}) of ${valueOf(form.of)}`;
    case 'optional':
      return `${valueOf(form.of)}, or \`null\``;
    case 'integer':
    case 'decimal':
    case 'number':
    case 'text':
    case 'flag':
    case 'word':
    case 'record':
    case 'either':
    case 'any':
      return wordsOf(form);
  }
}

/** What a reader must know of a field besides its name. */
function limitOf(form: ShownForm): string {
  switch (form.kind) {
    case 'text':
      return ` (${form.min === form.max ? '' : 'up to '}${count(form.max)} characters)`;
    case 'word':
      return ` (${wordsOf(form)})`;
    case 'list':
      return ` (up to ${count(form.max)})`;
    case 'optional':
      return `${limitOf(form.of)} or \`null\``;
    case 'integer':
      // Gold has one limit everywhere, which the page names once.
      return form.max === Number.MAX_SAFE_INTEGER || form.max === GOLD_MAX
        ? ''
        : ` (${count(form.min)} to ${count(form.max)})`;
    case 'decimal':
      return ` (${form.min} to ${form.max}, in steps of ${fromUnits(1, form)})`;
    case 'object':
      return ` {${Object.keys(form.fields).join(', ')}}`;
    case 'number':
    case 'flag':
    case 'nothing':
    case 'record':
    case 'either':
    case 'any':
      return '';
  }
}

function wordsOf(form: ShownForm): string {
  if (form.kind === 'word') return form.words.map((word) => `\`${word}\``).join(' or ');
  return form.kind === 'any' ? 'any JSON' : `a ${form.kind}${limitOf(form)}`;
}

function count(value: number): string {
  return value.toLocaleString('en');
}
