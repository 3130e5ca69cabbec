// Generates one GDScript file with a world's features, for the add-on in `clients/godot`.
//
// `host/types/languages.ts` calls it. docs/reference/gdscript.md describes the output.
// 1. Equal features give equal text, wherever their description came from.
// 2. Godot 4.6 loads it, whatever names the world uses.
import type { ShownFeature } from '../../wire/calls/world-description.ts';
import { featureShape } from '../feature-shape.ts';
import { pascalCase, spaced } from '../names.ts';
import { featureClass } from './feature-class.ts';
import { isGlobalType, KEYWORDS } from './godot-names.ts';
import { TYPED } from './script-type.ts';
import { block, doc, Scope, snakeCase } from './spelling.ts';

/** Marks a file that the command may replace. */
export const GDSCRIPT_MARK = '# Written by `bluemarble feature types --gdscript`.';

/** A world's names may be those of Godot's functions or of other members, and an optional value may be null. */
const HARMLESS_WARNINGS = [
  'confusable_identifier',
  'incompatible_ternary',
  'shadowed_global_identifier',
  'shadowed_variable',
  'shadowed_variable_base_class',
];

/** `className` must pass `isClassName`. */
export function gdscriptSource(features: ReadonlyMap<string, ShownFeature>, className: string): string {
  const scope = new Scope([className]);
  // Godot refuses an inner class that has the name of a game's class or autoload, and games often have a `Shop`.
  const named = Array.from(features, ([name, feature]) => ({
    shape: featureShape(name, feature),
    type: scope.type(`${pascalCase(name)}Feature`),
    variable: scope.member(snakeCase(name)),
  }));
  const aliases = named.flatMap(({ shape, type }) => {
    const alias = pascalCase(shape.name);
    const isFree = !scope.has(alias) && !isGlobalType(alias) && !KEYWORDS.has(alias);
    return isFree ? [`const ${scope.type(alias)} := ${type}`] : [];
  });
  const head = [
    `${GDSCRIPT_MARK} Don't edit it: run the command again after the world has changed.`,
    `class_name ${className}`,
    'extends RefCounted',
    ...doc("The world's calls, pushes and live queries, by feature. Keep it in a variable while you listen to pushes."),
  ];
  const ignored = HARMLESS_WARNINGS.map((warning) => `@warning_ignore_start("${warning}")`);
  const variables = named.flatMap(({ shape, type, variable }) => [
    ...doc(`The feature ${shape.name}.`),
    `var ${variable}: ${type}`,
  ]);
  const made = block('func _init(_client: BlueMarbleClient) -> void', [
    `${TYPED}.check_client(_client)`,
    ...named.map(({ type, variable }) => `${variable} = ${type}.new(_client)`),
  ]);
  const classes = named.map(({ shape, type }) => featureClass(shape, type, [className]));
  return `${spaced([spaced([head, ignored, aliases, variables]), made, ...classes], 2).join('\n')}\n`;
}

/** Returns the `className` of a generated text. */
export function classNameIn(text: string): string | undefined {
  return text.includes(GDSCRIPT_MARK) ? /^class_name (\w+)/m.exec(text)?.[1] : undefined;
}
