namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A JSON body. Every field may be left out where its description does not say otherwise.</summary>
internal interface IBody;
