// Generates the methods by which a game sets its player's pose and reads those of figures, and the pose's struct.
//
// `feature-class.ts` calls it. A game calls both in each frame, so a pose of numbers, flags and words allocates only
// when it changes.
import { pascalCase } from '../names.ts';
import type { Field } from './feature-types.ts';
import { JSON_VALUE, LIBRARY } from './held-value.ts';
import { block, docLine, INHERITED, literal, Scope } from './spelling.ts';

/** Returns the method that reads a figure's pose, and the struct that it returns. */
export function poseReaders(method: string, type: string, fields: readonly Field[]): readonly (readonly string[])[] {
  const names = new Scope([...INHERITED, type]);
  const getter = [
    docLine("Returns a player's last pose. It's null for a thing, and for a player who has set none."),
    `public ${type}? ${method}(${LIBRARY}.Figure figure) => figure?.Pose == null ? default(${type}?) : new ${type}(figure.Pose);`,
  ];
  const struct = block(
    [
      docLine('What a player shows to those in sight. It keeps its values when a newer pose comes.'),
      `public partial struct ${type}`,
    ],
    [
      [`private readonly ${JSON_VALUE} _given;`],
      block([`internal ${type}(${JSON_VALUE} given)`], [['_given = given;']]),
      ...fields.map(({ key, held }) => [
        `public ${held.type} ${names.claim(pascalCase(key))} => ${held.read(`_json[${literal(key)}]`)};`,
      ]),
      [`private ${JSON_VALUE} _json => _given ?? ${JSON_VALUE}.Null;`],
      ['public override string ToString() => _json.ToString();'],
    ],
  );
  return [getter, struct];
}

/** Returns the statements that leave the setter if the pose is the same. A list or an object has no cheap comparison. */
export function unlessSamePose(parameters: readonly (Field & { readonly name: string })[]): readonly string[] {
  if (parameters.some(({ held }) => held.jsonKind === undefined || held.jsonKind === 'Object')) return [];
  const tests = parameters.map(({ key, held, name }) => `${name} == (${held.read(`_last[${literal(key)}]`)})`);
  return [`${JSON_VALUE} _last = _client.Position.Pose;`, `if (${['_last != null', ...tests].join(' && ')}) return;`];
}
