// Checks the types of those fields in a glTF file's JSON that the import reads.
//
// `gltf-file.ts` calls it, so later steps can trust the library's types. A node's transform and its physics have their own
// checks, whose messages name the node.
// Source: glTF 2.0, section 5.
import { isObject, isTooDeep, JSON_DEPTH_MAX } from '../../wire/json-checks.ts';
import { damaged } from './level-faults.ts';

/** An accessor without bytes could otherwise ask for any amount of memory. */
const ELEMENTS_MAX: number = 2 ** 26;

/** Returns the path from the value to its first wrong part, or `undefined` if it's right. */
type Check = (value: unknown) => string | undefined;
type Checks = Readonly<Record<string, Check>>;

const index = is((value) => Number.isSafeInteger(value) && Number(value) >= 0);
const count = is((value) => index(value) === undefined && Number(value) <= ELEMENTS_MAX);
const text = is((value) => typeof value === 'string');
const name = is((value) => typeof value !== 'object');
const weights = listOf(is(Number.isFinite));
const extensions = fields({});
const attributes = fields({ POSITION: index });
const range = { byteOffset: index, byteStride: index };
const packed = fields(range, { buffer: index, byteLength: index, count });
const part = fields({ byteOffset: index, componentType: index }, { bufferView: index });

const accessor = fields(
  { bufferView: index, byteOffset: index, extensions, sparse: fields({}, { count, indices: part, values: part }) },
  { componentType: index, count, type: text },
);
const view = fields(
  { ...range, extensions: fields({ EXT_meshopt_compression: packed, KHR_meshopt_compression: packed }) },
  { buffer: index, byteLength: index },
);
const primitive = fields({ indices: index, mode: index, targets: listOf(attributes), extensions }, { attributes });
const file = fields({
  asset: fields({ generator: name }),
  extensionsRequired: listOf(text),
  accessors: listOf(accessor),
  buffers: listOf(fields({ uri: text, extensions }, { byteLength: index })),
  bufferViews: listOf(view),
  meshes: listOf(fields({ weights }, { primitives: listOf(primitive) })),
  nodes: listOf(fields({ name, children: listOf(index), mesh: index, skin: index, weights, extensions })),
  scene: index,
  scenes: listOf(fields({ name, nodes: listOf(index) })),
  skins: listOf(fields({ inverseBindMatrices: index }, { joints: listOf(index) })),
});

/** Throws `InvalidInputError`. It removes each optional field that is `null`, which some exporters write for "none". */
export function checkFields(json: object): void {
  if (isTooDeep(json)) throw damaged(`its JSON has over ${JSON_DEPTH_MAX} levels`);
  const path = file(json);
  if (path !== undefined) throw damaged(`its field ${path.slice(1)} is missing or wrong`);
}

function is(isRight: (value: unknown) => boolean): Check {
  return (value) => (isRight(value) ? undefined : '');
}

function listOf(check: Check): Check {
  return (list) => {
    if (!Array.isArray(list)) return '';
    const at = list.findIndex((each) => check(each) !== undefined);
    return at < 0 ? undefined : `[${at}]${check(list[at])}`;
  };
}

function fields(optional: Checks, required: Checks = {}): Check {
  const all = Object.entries({ ...optional, ...required });
  return (holder) => {
    if (!isObject(holder)) return '';
    for (const [key, check] of all) {
      if (holder[key] === null) Reflect.deleteProperty(holder, key);
      const path = holder[key] === undefined && !(key in required) ? undefined : check(holder[key]);
      if (path !== undefined) return `.${key}${path}`;
    }
    return undefined;
  };
}
