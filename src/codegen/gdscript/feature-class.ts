// Generates the GDScript class of one feature, with methods for its calls, watches, layers and pose, and signals for its pushes.
//
// `world-script.ts` calls it for each feature.
import type { FeatureShape, PushShape } from '../feature-shape.ts';
import { pascalCase } from '../names.ts';
import { callMembers, type OpenClass } from './call-members.ts';
import { FeatureTypes } from './feature-types.ts';
import { declareThing, layerMethod, poseMethods } from './map-members.ts';
import { block, classOf, doc, type Lines, literal, Scope, snakeCase } from './spelling.ts';

interface PushMembers {
  readonly signal: Lines;
  /** Connects the listener in the constructor. */
  readonly listens: string;
  readonly listener: Lines;
}

/** `type` is the name of the class. `outer` has the names that none of its own types may hide. */
export function featureClass(feature: FeatureShape, type: string, outer: readonly string[]): Lines {
  const scope = new Scope([type, ...outer]);
  const types = new FeatureTypes(type, scope);
  const open = { feature, scope, types };
  const rows = feature.tables.map((table) => ({ table, row: types.declareRow(table) }));
  // Calls claim their names first, so that nothing else takes one.
  const named = feature.calls.map((call) => ({ call, method: scope.member(snakeCase(call.name)) }));
  const calls = named.flatMap(({ call, method }) => callMembers(open, call, method));
  const pushes = feature.pushes.map((push) => pushMembers(open, push));
  for (const { table, row } of rows) declareThing(open, table, row);
  const layers = feature.layers.map((layer) => layerMethod(open, layer));
  const pose = feature.pose === undefined ? [] : poseMethods(open, feature.pose);
  const listening = pushes.map(({ listens }) => listens);
  return classOf(`The feature ${feature.name}. Its guarantee is ${feature.guarantee}.`, type, 'BlueMarbleFeature', [
    pushes.flatMap(({ signal }) => signal),
    types.aliases,
    pushes.length === 0 ? [] : block('func _init(client: BlueMarbleClient) -> void', ['super(client)', ...listening]),
    ...calls,
    ...layers,
    ...pose,
    ...pushes.map(({ listener }) => listener),
    ...types.declarations,
  ]);
}

function pushMembers({ feature, scope, types }: OpenClass, { name, fullName, value }: PushShape): PushMembers {
  const wanted = snakeCase(name);
  const isCall = feature.calls.some((call) => snakeCase(call.name) === wanted);
  const signal = scope.member(isCall ? `${wanted}_pushed` : wanted);
  const held = value.kind === 'nothing' ? undefined : types.held(value, `${pascalCase(name)}Push`);
  return {
    signal: [
      ...doc(`The push ${fullName}. A player who is offline misses it.`),
      `signal ${signal}${held === undefined ? '' : `(push: ${held.type})`}`,
    ],
    // The client holds a method weakly. A lambda would keep this object alive.
    listens: `_listen(${literal(fullName)}, _on_${signal})`,
    listener: block(`func _on_${signal}(_json: Variant) -> void`, [`${signal}.emit(${held?.read('_json') ?? ''})`]),
  };
}
