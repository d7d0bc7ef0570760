package example;

/** Reports messages in the format that `RunningApplication` reads. */
class Traffic {
  interface Sender {
    boolean send(String number) throws Exception;
  }

  static void handle(String number) {
    System.out.println("received " + number);
  }

  /** Publishes until a line arrives on standard input. */
  static void publish(Sender sender) throws Exception {
    for (int number = 1; System.in.available() == 0; number++) {
      try {
        if (sender.send("" + number)) System.out.println("confirmed " + number);
      } catch (Exception error) {
        System.err.println(error);
      }
      Thread.sleep(100);
    }
  }
}
