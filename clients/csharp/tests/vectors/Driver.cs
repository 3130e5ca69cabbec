// Carries out the commands of the vectors' runner on the C# client: one line of JSON in, one line out.
//
// test/processes/csharp/vectors-csharp.test.ts compiles it with the library. clients/vectors/README.md lists the commands.
using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;

namespace BlueMarble.Vectors
{
    internal static class Driver
    {
        public const string TileLetters = ".~#";

        private static Game _game;

        public static byte[] Bytes(string hex) => Enumerable.Range(0, hex.Length / 2).Select(at => Convert.ToByte(hex.Substring(2 * at, 2), 16)).ToArray();

        public static string Hex(byte[] bytes, int length) => BitConverter.ToString(bytes, 0, length).Replace("-", "").ToLowerInvariant();

        /// <summary>`TooFast` becomes `too-fast`.</summary>
        public static string Word(Enum value) => string.Concat(value.ToString().Select(letter => (char.IsUpper(letter) ? "-" : "") + char.ToLowerInvariant(letter))).Substring(1);

        public static JsonValue Json(Outcome outcome) =>
            JsonValue.Object().With("kind", Word(outcome.Kind)).With("value", outcome.Json).With("reason", outcome.Reason).With("detail", outcome.Detail).With("field", outcome.Field)
                .With("order", Json(outcome.Order)).With("epoch", Json(outcome.Epoch)).With("place", Json(outcome.PlaceInLine))
                .With("retryAfterMs", Json(outcome.Kind == OutcomeKind.Unavailable ? outcome.RetryAfterMs : (long?)null));

        public static Place PlaceIn(JsonValue command) => new Place(command["lat"].AsLong, command["lon"].AsLong, command["up"].AsLong);

        public static LevelPoint PointIn(JsonValue fields) => LevelPoint.FromGltf(fields["x"].AsDouble, fields["y"].AsDouble, fields["z"].AsDouble);

        public static JsonValue WithPoint(JsonValue fields, LevelPoint point) => fields.With("x", point.GltfX).With("y", point.Y).With("z", point.Z);

        private static JsonValue Json(long? number) => number == null ? JsonValue.Null : (JsonValue)number.Value;

        private static JsonValue Json(Track track) => track.Place.ToJson().With("north", track.North).With("east", track.East).WithOptional("rise", track.Place.HasHeight ? (JsonValue)track.Rise : null).WithOptional("riseCm", Json((long?)track.RiseCm));

        private static void Main(string[] words)
        {
            CultureInfo.CurrentCulture = words[0] == "awkward" ? Awkward() : CultureInfo.InvariantCulture;
            var utf8 = new UTF8Encoding(false);
            var input = new StreamReader(Console.OpenStandardInput(), utf8);
            var output = new StreamWriter(Console.OpenStandardOutput(), utf8) { AutoFlush = true };
            for (string line; (line = input.ReadLine()) != null;)
            {
                JsonValue reply;
                try
                {
                    reply = CarryOut(JsonValue.Parse(line));
                }
                catch (Exception error)
                {
                    reply = JsonValue.Object().With("thrown", error.ToString());
                }
                output.Write(reply + "\n");
            }
        }

        // Turkish has another capital I and a decimal comma. The minus sign is that of Swedish.
        private static CultureInfo Awkward()
        {
            var culture = new CultureInfo("tr-TR");
            culture.NumberFormat.NegativeSign = "\u2212";
            return culture;
        }

        private static JsonValue CarryOut(JsonValue command)
        {
            switch (command["do"].AsString)
            {
                case "decode":
                    return Decoded(Bytes(command["hex"].AsString));
                case "update":
                    var frame = new byte[MotionFrames.LevelUpdateBytes];
                    MotionFrames.WriteUpdate(frame, (uint)command["sequence"].AsLong, TrackIn(command));
                    return Hex(frame, MotionFrames.LengthOfUpdate(frame));
                case "reckon":
                    return TrackIn(command).At(command["afterMs"].AsLong).ToJson();
                case "clock":
                    var clock = new RemoteClock();
                    return JsonValue.List(command["ticks"].Items, tick => clock.LocalMs((uint)tick[0].AsLong, tick[1].AsLong));
                case "line":
                    return Judged(command);
                case "point":
                    return Converted(command);
                case "parse":
                    return Parsed(command["text"].AsString);
                case "patch":
                    return Edits.Patched(command["rows"], command["gone"], command["put"]);
                case "edit":
                    return Edits.Edited(command["value"], command["edits"]);
                case "start":
                    _game = new Game(command["gateways"].ToList(url => url.AsString).ToArray());
                    break;
            }
            return _game.CarryOut(command);
        }

        private static Track TrackIn(JsonValue command) =>
            new Track { Place = PlaceIn(command), North = (short)command["north"].AsLong, East = (short)command["east"].AsLong, Rise = (short)command["rise"].AsLong, RiseCm = command["riseCm"].Kind == JsonKind.Number ? (ushort?)command["riseCm"].AsLong : null, AtMs = command["timeMs"].AsLong };

        private static JsonValue Converted(JsonValue command)
        {
            var lines = new TileLines(null, PlaceIn(command["origin"]), PlayerMap.LevelUnitsPerMetre);
            var level = new PlayerMap(JsonValue.Object().With("body", JsonValue.Object()), lines, null, null);
            Place place = level.PlaceOf(PointIn(command["point"]));
            return JsonValue.Object().With("place", place.ToJson()).With("point", WithPoint(JsonValue.Object(), level.LevelPointOf(place)));
        }

        private static JsonValue Judged(JsonValue line)
        {
            List<string> rows = line["rows"].ToList(row => row.AsString);
            var grid = new FetchedGrid("", rows[0].Length, rows.Count, false, line["edges"].IsNull ? null : "edges");
            if (grid.Edges != null) line["edges"].ToList(sides => (byte)sides.AsLong).CopyTo(grid.Edges);
            string.Concat(rows).Select(letter => (byte)TileLetters.IndexOf(letter)).ToArray().CopyTo(grid.Tiles, 0);
            var lines = new TileLines(grid, PlaceIn(line["origin"]), line["unitsPerTile"].AsLong);
            var closed = new HashSet<int>(line["closed"].ToList(tile => (int)tile.AsLong));
            Place from = PlaceIn(line["from"]), to = PlaceIn(line["to"]);
            return JsonValue.Object().With("canStep", lines.CanStep(from, to, closed)).With("canSee", lines.CanSee(from, to, closed))
                .With("reach", lines.Reach(from, to, closed).ToJson()).With("slide", lines.Slide(from, to, closed).ToJson());
        }

        private static JsonValue Decoded(byte[] bytes)
        {
            if (TickFrame.TryRead(bytes, bytes.Length, out TickFrame tick))
            {
                JsonValue avatars = JsonValue.List(Enumerable.Range(0, tick.Count), at => Json(tick.TrackAt(at, 0)).With("player", tick.PlayerAt(at)));
                return JsonValue.Object().With("kind", "tick").With("timeMs", tick.TimeMs).With("avatars", avatars);
            }
            if (MotionFrames.TryReadCorrection(bytes, bytes.Length, out Correction correction))
            {
                return correction.Place.ToJson().With("kind", "correction").With("sequence", correction.Sequence).With("reason", Word(correction.Reason));
            }
            if (!ThingsFrame.TryRead(bytes, bytes.Length, out ThingsFrame frame)) return JsonValue.Null;
            JsonValue things = JsonValue.List(Enumerable.Range(0, frame.Count), at =>
            {
                Way way = frame.WayAt(at, 0);
                return Json(way.Track).With("thing", frame.NumberAt(at)).With("up", way.UpCentimetres).With("lastsMs", way.LastsMs);
            });
            return JsonValue.Object().With("kind", "things").With("timeMs", frame.TimeMs).With("isAll", frame.IsAll).With("isMore", frame.IsMore).With("things", things)
                .With("rows", JsonValue.List(frame.Described["rows"].Items.ToArray())).With("gone", JsonValue.List(frame.Described["gone"].Items.ToArray()));
        }

        private static JsonValue Parsed(string text)
        {
            ServerFrame frame;
            try
            {
                frame = ServerFrame.Of(JsonValue.Parse(text));
            }
            catch (FormatException)
            {
                return JsonValue.Null;
            }
            if (frame.Outcome == null) return JsonValue.Object().With("push", frame.Push).With("value", frame.Value).With("error", frame.Error);
            JsonValue answer = Json(frame.Outcome).With("id", frame.Id).With("slip", frame.Slip);
            LogPosition atOne = frame.AtOne;
            return atOne == null ? answer : answer.With("atOne", JsonValue.Object().With("region", atOne.Region).With("epoch", atOne.Epoch).With("order", atOne.Order));
        }
    }
}
