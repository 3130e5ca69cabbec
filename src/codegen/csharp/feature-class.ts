// Generates the C# class of one feature, with methods and types for its calls, watched queries, pushes, layers and pose.
//
// `world-source.ts` calls it for each feature.
import type { ArgumentsShape, CallShape, FeatureShape, PushShape } from '../feature-shape.ts';
import { pascalCase } from '../names.ts';
import type { ObjectShape } from '../shapes.ts';
import { FeatureTypes, type Field, statement } from './feature-types.ts';
import { JSON_VALUE, LIBRARY } from './held-value.ts';
import { layerMembers } from './layer-members.ts';
import { poseReaders, unlessSamePose } from './pose-members.ts';
import { block, camelCase, docLine, indented, INHERITED, literal, Scope } from './spelling.ts';

const CANCEL = 'global::System.Threading.CancellationToken';

export interface NamedFeature {
  readonly feature: FeatureShape;
  /** The name of its class. */
  readonly type: string;
}

interface OpenClass extends NamedFeature {
  readonly scope: Scope;
  readonly types: FeatureTypes;
}

interface Parameter extends Field {
  readonly name: string;
}

interface TypedArguments {
  readonly parameters: readonly Parameter[];
  /** The lines of the expression that converts the parameters to JSON. */
  readonly args: readonly string[];
}

/** The parts that all methods of one call share. */
interface TypedCall extends TypedArguments {
  /** The private method that returns the library's `Call`. */
  readonly maker: string;
  readonly outcome: string;
}

export function featureClass(named: NamedFeature, namespace: string): readonly string[] {
  const { feature, type } = named;
  // A nested type can't have the name of one of its own members.
  const scope = new Scope([...INHERITED, type, 'FromJson', 'ToJson', 'ToPlace']);
  const types = new FeatureTypes(`global::${namespace}.${type}`, scope);
  const open = { ...named, scope, types };
  for (const table of feature.tables) types.declareRow(table);
  const calls = feature.calls.flatMap((call) => callMethods(open, call));
  const pushes = feature.pushes.map((push) => pushMethod(open, push));
  for (const table of feature.tables) types.declareThing(table);
  // Layers and the pose come last, so that they take no name from a call.
  const layers = feature.layers.map((layer) => layerMembers(open, layer));
  const pose = feature.pose === undefined ? [] : poseMembers(open, feature.pose);
  const usesClient = calls.length + pushes.length + pose.length > 0;
  return block(
    [
      docLine(`The feature ${feature.name}. Its guarantee is ${feature.guarantee}.`),
      `public sealed partial class ${type}`,
    ],
    [
      usesClient ? [`private readonly ${LIBRARY}.Client _client;`] : [],
      layers.map(({ field }) => field),
      block(
        [`internal ${type}(${LIBRARY}.Client client)`],
        [[...(usesClient ? ['_client = client;'] : []), ...layers.map(({ made }) => made)]],
      ),
      ...calls,
      ...pushes,
      ...layers.flatMap(({ members }) => members),
      ...pose,
      ...types.declarations,
    ],
  );
}

function callMethods(open: OpenClass, shown: CallShape): readonly (readonly string[])[] {
  const {
    feature: { guarantee, hasOptions },
    scope,
    types,
  } = open;
  const [name, stem] = [shown.fullName, pascalCase(shown.name)];
  const method = scope.claim(`${stem}Async`);
  const names = new Scope(['cancel', ...(hasOptions ? ['options'] : []), ...(shown.isWatchable ? ['listener'] : [])]);
  const refusal = types.refusals(shown.refusals, `${stem}Refusal`, name);
  const value = types.held(shown.value, `${stem}Value`);
  const generics = `<${value.type}, ${refusal.type}>`;
  const typed = {
    ...argumentsOf(types, shown.args, stem, names),
    maker: `_Call${method}`,
    outcome: `${LIBRARY}.Outcome${generics}`,
  };
  const last = [
    ...(hasOptions ? [`${LIBRARY}.CallOptions options = null`] : []),
    `${CANCEL} cancel = default(${CANCEL})`,
  ];
  const calling = [
    docLine(shown.about),
    ...parameterDocs(typed),
    ...signature(`global::System.Threading.Tasks.Task<${typed.outcome}> ${method}`, typed, [], last),
    ...body(typed, `_client.CallAsync(${typed.maker}(), _args, ${hasOptions ? 'options' : 'null'}, cancel)`),
  ];
  // A method and not a static field, so that code stripping removes the calls that a game doesn't make.
  const making = [
    `private static ${LIBRARY}.Call${generics} ${typed.maker}() => new ${LIBRARY}.Call${generics}(`,
    ...indented([
      `${literal(name)}, ${LIBRARY}.CallKind.${pascalCase(shown.kind)}, ${LIBRARY}.Guarantee.${pascalCase(guarantee)},`,
      `_json => ${value.read('_json')},`,
      `_reason => ${refusal.read('_reason')});`,
    ]),
  ];
  return [calling, shown.isWatchable ? watchMethod(scope.claim(`Watch${stem}`), name, typed) : [], making];
}

function watchMethod(method: string, name: string, typed: TypedCall): readonly string[] {
  return [
    docLine(`Watches ${name} until you dispose the result. The listener gets the result now and after each change.`),
    ...parameterDocs(typed),
    ...signature(
      `global::System.IDisposable ${method}`,
      typed,
      [`global::System.Action<${typed.outcome}> listener`],
      [],
    ),
    ...body(typed, `_client.Watch(${typed.maker}(), _args, listener)`),
  ];
}

function pushMethod(
  { scope, types }: OpenClass,
  { name: push, fullName: sentAs, value }: PushShape,
): readonly string[] {
  const method = scope.claim(`On${pascalCase(push)}`);
  const { type, read } = types.held(value, `${pascalCase(push)}Push`);
  return block(
    [
      docLine(`Listens to the push ${sentAs} until you dispose the result.`),
      `public global::System.IDisposable ${method}(global::System.Action<${type}> listener)`,
    ],
    [
      [
        'if (listener == null) throw new global::System.ArgumentNullException("listener");',
        `return _client.On(${literal(sentAs)}, _json => listener(${read('_json')}));`,
      ],
    ],
  );
}

function poseMembers({ scope, types }: OpenClass, { fields }: ObjectShape): readonly (readonly string[])[] {
  const [setter, getter, type] = [scope.claim('SetPose'), scope.claim('PoseOf'), scope.claim('Pose')];
  const typed = argumentsOf(types, { fields, isObject: true }, type, new Scope([]));
  const setting = [
    docLine("Shows others the player's pose. Call it as often as you like: the client sends changes."),
    ...parameterDocs(typed),
    ...signature(`void ${setter}`, typed, [], []),
    ...block([], [[...unlessSamePose(typed.parameters), ...argsStatement(typed), '_client.Position.SetPose(_args);']]),
  ];
  return [setting, ...poseReaders(getter, type, typed.parameters)];
}

function argumentsOf(
  types: FeatureTypes,
  { fields, isObject }: ArgumentsShape,
  stem: string,
  names: Scope,
): TypedArguments {
  const parameters = types.fields(fields, stem).map((field) => ({ ...field, name: names.claim(camelCase(field.key)) }));
  const [only] = parameters;
  if (!isObject) return { parameters, args: [only?.held.write(only.name) ?? `${JSON_VALUE}.Null`] };
  return {
    parameters,
    args: [`${JSON_VALUE}.Object()`, ...indented(parameters.map(({ added, name }) => added(name)))],
  };
}

function parameterDocs({ parameters }: TypedArguments): readonly string[] {
  return parameters
    .filter(({ limits }) => limits !== '')
    .map(({ name, limits }) => docLine(limits, 'param', ` name="${name.replace('@', '')}"`));
}

/** C# requires parameters with defaults to come last. `between` goes before them, and `last` after them. */
function signature(
  head: string,
  { parameters }: TypedArguments,
  between: readonly string[],
  last: readonly string[],
): readonly string[] {
  const declared = ({ held, name, preset }: Parameter): string =>
    `${held.taken ?? held.type} ${name}${preset === undefined ? '' : ` = ${preset}`}`;
  const required = parameters.filter(({ preset }) => preset === undefined).map(declared);
  const all = [
    ...required,
    ...between,
    ...parameters.filter(({ preset }) => preset !== undefined).map(declared),
    ...last,
  ];
  if (all.length === 0) return [`public ${head}()`];
  return [
    `public ${head}(`,
    ...indented(all.map((parameter, place) => `${parameter}${place === all.length - 1 ? ')' : ','}`)),
  ];
}

function body(typed: TypedArguments, result: string): readonly string[] {
  return block([], [[...argsStatement(typed), `return ${result};`]]);
}

function argsStatement({ args: [first, ...rest] }: TypedArguments): readonly string[] {
  return statement([`${JSON_VALUE} _args = ${first}`, ...rest]);
}
