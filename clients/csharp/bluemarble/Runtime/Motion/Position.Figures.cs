// The part of `Position` for drawing: all players and things in one list, with smooth positions and poses.
using System;

namespace BlueMarble
{
    public sealed partial class Position
    {
        private readonly Figures _figures;
        private readonly OwnPose _pose;
        private Action<Figure> _figureCame, _figureWent;
        private bool _wantsFigures;

        /// <summary>A player or a thing has come into sight, or the own player has appeared.</summary>
        public event Action<Figure> FigureCame
        {
            add { WantFigures(); _figureCame += value; }
            remove { _figureCame -= value; }
        }

        /// <summary>A figure is gone, or out of sight. All figures go when the player leaves, and while a map loads.</summary>
        public event Action<Figure> FigureWent
        {
            add { WantFigures(); _figureWent += value; }
            remove { _figureWent -= value; }
        }

        /// <summary>The world has refused a pose because of a mistake in the game. It fires once, with a sentence for your log.</summary>
        public event Action<string> PoseRefused;

        /// <summary>
        /// All players and things in sight, the own player too, with smooth positions for drawing. <c>Find</c> takes a player's
        /// number. The next pump fills the list once you have used this property or one of its events.
        /// </summary>
        public InSight<Figure> Figures
        {
            get
            {
                WantFigures();
                return _figures.All;
            }
        }

        /// <summary>The pose that the game has set last, or null. Don't change it: pass a new one to <see cref="SetPose"/>.</summary>
        public JsonValue Pose
        {
            get { lock (_main.Gate) return _pose.Pose; }
        }

        /// <summary>Shows others the player's pose, such as their aim. The next pump sends it if it has changed, up to ten times a second.</summary>
        public void SetPose(JsonValue pose)
        {
            if (pose?.Kind != JsonKind.Object) throw new ArgumentException("A pose is an object, such as JsonValue.Object().With(\"aim\", 90).", nameof(pose));
            lock (_main.Gate) _pose.Set(pose);
        }

        private void WantFigures()
        {
            _wantsFigures = _others.KeepsPast = _things.KeepsPast = true;
            WantThings();
        }

        private void UpdateFigures(double nowMs)
        {
            if (!_wantsFigures) return;
            bool isShown = _lane.Place != null && _stay.Current == _stay.Map;
            _figures.Update(_player, isShown ? _stay.Shown : null, _stay.ShownOnLevel, _stay.Map, _session.Calls.PlayerTables, nowMs);
        }
    }
}
