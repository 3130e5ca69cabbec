// Sets and reads the vectors' pose and layer through generated types.
//
// `Game` calls it for steps with `typed`. The test generates `VectorWorld` from clients/vectors/world.json.
using System;
using VectorWorld;

namespace BlueMarble.Vectors
{
    internal sealed class Typed
    {
        private readonly Isle _isle;

        public Typed(Client client)
        {
            _isle = new World(client).Isle;
        }

        public void SetPose(JsonValue pose) => _isle.SetPose(
            aim: pose["aim"].AsLong,
            animation: (Isle.PoseAnimation)Enum.Parse(typeof(Isle.PoseAnimation), pose["animation"].AsString.Replace("-", ""), true),
            isCrouching: pose["isCrouching"].AsBool,
            lean: pose["lean"].IsNull ? (double?)null : pose["lean"].AsDouble);

        public JsonValue PoseOf(Figure figure)
        {
            if (!(_isle.PoseOf(figure) is Isle.Pose pose)) return JsonValue.Null;
            return JsonValue.Object().With("aim", pose.Aim).With("animation", Driver.Word(pose.Animation)).With("isCrouching", pose.IsCrouching)
                .With("lean", pose.Lean == null ? JsonValue.Null : (JsonValue)pose.Lean.Value);
        }

        public JsonValue LandAt(TilePoint point)
        {
            if (!(_isle.LandAt(point) is Isle.LandTile tile)) return JsonValue.Null;
            return JsonValue.Object().With("kind", Driver.Word(tile.Kind)).With("isLit", tile.IsLit).With("depth", tile.Depth);
        }
    }
}
